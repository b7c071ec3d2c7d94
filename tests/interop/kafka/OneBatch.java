import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/**
 * Writes one batch with Kafka's classes for each JSON line, and adds it as "hex". A line has "magic", "codec", "base", "append_time"
 * and "delete_horizon" (-1 for none), and "records" with "timestamp", "key", "value" and "headers". Without records, it
 * gets the header that compaction leaves of a batch of three.
 */
public class OneBatch {
    public static void main(String[] args) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String text; (text = in.readLine()) != null; ) {
            ObjectNode line = (ObjectNode) Batches.JSON.readTree(text);
            System.out.println(line.put("hex", Batches.hex(batch(line))));
        }
    }

    static ByteBuffer batch(JsonNode line) {
        ByteBuffer buffer = ByteBuffer.allocate(1 << 12);
        byte magic = (byte) line.get("magic").asInt();
        long base = line.get("base").asLong(), appendTime = line.get("append_time").asLong();
        TimestampType time = appendTime < 0 ? TimestampType.CREATE_TIME : TimestampType.LOG_APPEND_TIME;
        if (line.get("records").isEmpty()) {
            DefaultRecordBatch.writeEmptyHeader(buffer, magic, 81, (short) 2, 40, base, base + 2, 6, time, Batches.NOW, false, false);
            return buffer.flip();
        }
        MemoryRecordsBuilder builder = new MemoryRecordsBuilder(
            new ByteBufferOutputStream(buffer), magic, Compression.of(line.get("codec").asText()).build(), time, base, appendTime,
            RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE, false, false,
            RecordBatch.NO_PARTITION_LEADER_EPOCH, buffer.capacity(), line.get("delete_horizon").asLong());
        for (JsonNode record : line.get("records")) {
            List<Header> headers = new ArrayList<>();
            for (JsonNode header : record.get("headers"))
                headers.add(new RecordHeader(header.get(0).asText(), bytes(header.get(1))));
            long timestamp = magic == 0 ? RecordBatch.NO_TIMESTAMP : record.get("timestamp").asLong();
            builder.append(timestamp, bytes(record.get("key")), bytes(record.get("value")), headers.toArray(Header[]::new));
        }
        return builder.build().buffer();
    }

    static byte[] bytes(JsonNode hex) {
        return hex.isNull() ? null : Batches.HEX.parseHex(hex.asText());
    }
}
