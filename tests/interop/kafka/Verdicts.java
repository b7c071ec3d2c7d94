import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends batches to partition 0 with one producer, and prints each record's offset or error. Usage: BOOTSTRAP TOPIC BATCH…, where a
 * batch has a value in each line.
 */
public class Verdicts {
    public static void main(String[] args) throws InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "linger.ms", 20_000);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (String batch : List.of(args).subList(2, args.length)) {
                List<Future<RecordMetadata>> sent = new ArrayList<>();
                batch.lines().forEach(value -> sent.add(producer.send(new ProducerRecord<>(args[1], 0, null, value))));
                producer.flush();
                for (var record : sent) {
                    try {
                        System.out.println(record.get().offset());
                    } catch (ExecutionException refusal) {
                        System.out.println(refusal.getCause());
                    }
                }
            }
        }
    }
}
