import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * For each line {"name", "version", "hex", "json"}, runs the generated class com.example.NAME, and prints one line:
 * the values that are "decoded" from the hex and "parsed" from the JSON, and the "hex" and "json" of the decoded message.
 * usage: java Generated < lines
 */
public class Generated {
    static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] arguments) throws Exception {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line : lines.lines().toList()) {
            JsonNode given = JSON.readTree(line);
            String name = given.get("name").asText();
            ObjectNode reply = JSON.createObjectNode().put("name", name);
            try {
                convert(given, Class.forName("com.example." + name), Class.forName("com.example." + name + "JsonConverter"), reply);
            } catch (Exception error) {
                reply.put("error", error + ", caused by " + error.getCause());
            }
            System.out.println(reply);
        }
    }

    static void convert(JsonNode given, Class<?> type, Class<?> converter, ObjectNode reply) throws Exception {
        short version = given.get("version").shortValue();
        byte[] bytes = HexFormat.of().parseHex(given.get("hex").asText());
        Message decoded = decode(type, bytes, version);
        reply.set("decoded", values(decoded));
        reply.set("parsed", values(converter.getMethod("read", JsonNode.class, short.class).invoke(null, given.get("json"), version)));
        reply.set("json", (JsonNode) converter.getMethod("write", type, short.class).invoke(null, decoded, version));
        ByteBuffer encoded = MessageUtil.toByteBufferAccessor(decoded, version).buffer();
        reply.put("hex", HexFormat.of().formatHex(MessageUtil.byteBufferToArray(encoded)));
        try {
            decode(type, Arrays.copyOf(bytes, bytes.length - 1), version);
            reply.put("acceptsTruncated", true);
        } catch (RuntimeException expected) {
            reply.put("acceptsTruncated", false);
        }
    }

    static Message decode(Class<?> type, byte[] bytes, short version) throws Exception {
        Message message = (Message) type.getConstructor().newInstance();
        message.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), version);
        return message;
    }

    /** Unlike Kafka's JSON, this has the fields that the version lacks, and the tagged fields that hold their default. */
    static JsonNode values(Object value) throws Exception {
        switch (value) {
            case Message message -> {
                ObjectNode fields = JSON.createObjectNode();
                for (Field field : message.getClass().getDeclaredFields()) {
                    // Only the schema's fields have no modifier.
                    if (field.getModifiers() == 0) {
                        field.setAccessible(true);
                        fields.set(field.getName(), values(field.get(message)));
                    }
                }
                return fields;
            }
            case Iterable<?> elements -> {
                ArrayNode array = JSON.createArrayNode();
                for (Object element : elements) {
                    array.add(values(element));
                }
                return array;
            }
            case byte[] bytes -> {
                return JSON.valueToTree(HexFormat.of().formatHex(bytes));
            }
            case Uuid id -> {
                return JSON.valueToTree("%016x%016x".formatted(id.getMostSignificantBits(), id.getLeastSignificantBits()));
            }
            case null, default -> {
                return JSON.valueToTree(value);
            }
        }
    }
}
