import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;

abstract class ClusterFixture {
    static final String COMMAND =
        "kafka-wire broker --listen 127.0.0.1:0 --nodes 3 --topic orders:3 --control 127.0.0.1:0 --exit-with-stdin";
    static final HttpClient HTTP = HttpClient.newHttpClient();
    static Process process;
    static JsonNode broker;

    @BeforeEach
    void reset() throws Exception {
        if (process == null) {
            process = new ProcessBuilder(COMMAND.split(" ")).redirectError(ProcessBuilder.Redirect.INHERIT).start();
            broker = new ObjectMapper().readTree(process.inputReader().readLine());
        }
        post("/reset", "{}");
    }

    static void post(String path, String json) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(broker.get("control").asText() + path));
        var response = HTTP.send(request.POST(BodyPublishers.ofString(json)).build(), BodyHandlers.ofString());
        Assertions.assertEquals(200, response.statusCode(), response.body());
    }
}
