import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Copies the topic `in` to `out` in transactions, for ../faults. Usage: BOOTSTRAP. Any error ends it, a passing one with GAVE_UP. */
public class Copy {
    static final int GAVE_UP = 75;

    public static void main(String[] args) {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", args[0], "group.id", "copy", "transactional.id", "copy",
            "auto.offset.reset", "earliest", "enable.auto.commit", false, "isolation.level", "read_committed");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of("in"));
            while (true) {
                var records = consumer.poll(Duration.ofMillis(200));
                if (records.isEmpty()) continue;
                producer.beginTransaction();
                records.forEach(record -> producer.send(new ProducerRecord<>("out", record.partition(), null, record.value())));
                try {
                    producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                    producer.commitTransaction();
                } catch (TimeoutException late) {
                    giveUp(late);
                } catch (KafkaException error) {
                    // After a fatal error, this throws too.
                    producer.abortTransaction();
                    giveUp(error);
                }
            }
        } catch (TimeoutException late) {
            giveUp(late);
        }
    }

    static void giveUp(KafkaException error) {
        error.printStackTrace();
        Runtime.getRuntime().halt(GAVE_UP);
    }
}
