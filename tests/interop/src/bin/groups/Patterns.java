import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Matches as Kafka's coordinators do. Reads JSON lines: a list of names, then patterns. Writes the names that each pattern
 * matches, or null if it is invalid.
 */
public class Patterns {
    public static void main(String[] args) throws Exception {
        ObjectMapper json = new ObjectMapper();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        PrintStream out = new PrintStream(System.out, false, StandardCharsets.UTF_8);
        List<String> names = List.of(json.readValue(in.readLine(), String[].class));
        for (String line; (line = in.readLine()) != null; ) {
            try {
                Pattern pattern = Pattern.compile(json.readValue(line, String.class));
                out.println(json.writeValueAsString(names.stream().filter(pattern::matches).toList()));
            } catch (PatternSyntaxException invalid) {
                out.println("null");
            }
        }
        out.flush();
    }
}
