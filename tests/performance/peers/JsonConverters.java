import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/**
 * Times Kafka's JSON converters with Jackson, for the `calls` benchmark.
 *
 * <p>The input line "message NAME VERSION HEX" selects a message, and prints its JSON. The lines "to COUNT" and
 * "from COUNT" convert it to or from JSON text COUNT times, and print the thread's CPU time in nanoseconds.
 */
final class JsonConverters {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static volatile Object result;

    private Callable<byte[]> toText;
    private Callable<Object> fromText;

    void main() throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            IO.println(switch (words[0]) {
                case "message" -> select(words[1], Short.parseShort(words[2]), HexFormat.of().parseHex(words[3]));
                case "to" -> time(toText, Long.parseLong(words[1]));
                case "from" -> time(fromText, Long.parseLong(words[1]));
                default -> throw new IllegalArgumentException("unknown command " + words[0]);
            });
        }
    }

    private String select(String name, short version, byte[] bytes) throws Exception {
        var type = Class.forName("org.apache.kafka.common.message." + name + "Data");
        var message = (ApiMessage) type.getConstructor().newInstance();
        message.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), version);

        var converter = Class.forName(type.getName() + "JsonConverter");
        var write = converter.getMethod("write", type, short.class);
        var read = converter.getMethod("read", JsonNode.class, short.class);
        toText = () -> MAPPER.writeValueAsBytes(write.invoke(null, message, version));
        byte[] text = toText.call();
        fromText = () -> read.invoke(null, MAPPER.readTree(text), version);
        return new String(text, StandardCharsets.UTF_8);
    }

    private static long time(Callable<?> conversion, long count) throws Exception {
        var clock = ManagementFactory.getThreadMXBean();
        long start = clock.getCurrentThreadCpuTime();
        for (long done = 0; done < count; done++) {
            result = conversion.call();
        }
        return clock.getCurrentThreadCpuTime() - start;
    }
}
