import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import javax.tools.ToolProvider;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.message.MessageGenerator;

/**
 * Generates and compiles the classes of the data schema NAME in DIRECTORY/schemas. For each line {"version", "json", "hex"},
 * prints the same keys: the JSON of the decoded hex, and the hex of the encoded JSON.
 * If the line has "values", also prints the decoded value of each field that it names.
 * usage: java Generated DIRECTORY NAME < lines
 */
public class Generated {
    static final ObjectMapper JSON = new ObjectMapper();

    public static void main(String[] arguments) throws Exception {
        // The generator deletes all other files in its output directory.
        Path directory = Path.of(arguments[0], "classes");
        String name = arguments[1];
        generate(directory, name);

        try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
            Class<?> type = loader.loadClass("generated." + name);
            Class<?> converter = loader.loadClass("generated." + name + "JsonConverter");
            BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line : lines.lines().toList()) {
                System.out.println(convert(JSON.readTree(line), type, converter));
            }
        }
    }

    static void generate(Path directory, String name) throws Exception {
        String output = directory.toString();
        List<String> generators = List.of("MessageDataGenerator", "JsonConverterGenerator");
        MessageGenerator.processDirectories("generated", output, directory.resolveSibling("schemas").toString(), List.of(), generators);

        // The generator is from Kafka 4.3, and ByteUtils has moved since then.
        Path source = directory.resolve(name + ".java");
        Files.writeString(source, Files.readString(source).replace("utils.ByteUtils", "utils.internals.ByteUtils"));

        String data = source.toString();
        String converter = directory.resolve(name + "JsonConverter.java").toString();
        if (ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-d", output, data, converter) != 0) {
            throw new IllegalStateException("the generated classes do not compile");
        }
    }

    static ObjectNode convert(JsonNode given, Class<?> type, Class<?> converter) throws Exception {
        short version = given.get("version").shortValue();
        Message decoded = (Message) type.getConstructor().newInstance();
        decoded.read(new ByteBufferAccessor(ByteBuffer.wrap(HexFormat.of().parseHex(given.get("hex").asText()))), version);
        Object parsed = converter.getMethod("read", JsonNode.class, short.class).invoke(null, given.get("json"), version);
        ByteBuffer encoded = MessageUtil.toByteBufferAccessor((Message) parsed, version).buffer();

        ObjectNode result = JSON.createObjectNode().put("version", version);
        result.set("json", (JsonNode) converter.getMethod("write", type, short.class).invoke(null, decoded, version));
        for (var field : given.path("values").properties()) {
            result.withObjectProperty("values").put(field.getKey(), String.valueOf(type.getMethod(field.getKey()).invoke(decoded)));
        }
        return result.put("hex", HexFormat.of().formatHex(MessageUtil.byteBufferToArray(encoded)));
    }
}
