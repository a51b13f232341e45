// A client that records its operations in MOMUS_OUTPUT; see docs/record-from-any-language.md.
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.*;

class Client {
    static void say(String line, Object... values) throws Exception {
        Path output = Path.of(System.getenv("MOMUS_OUTPUT"));
        Files.writeString(output, line.formatted(values) + "\n", StandardOpenOption.APPEND);
    }

    public static void main(String[] args) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://tickets:3000/")).build();
        int last = 0;
        for (int i = 0; i < 5; i++) {
            say("{\"type\":\"invoke\",\"f\":\"generate\"}");
            int ticket = Integer.parseInt(HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body());
            say("{\"type\":\"ok\",\"value\":%d}", ticket);
            say("{\"always\":\"numbers grow\",\"holds\":%b}", ticket > last);
            last = ticket;
        }
    }
}
