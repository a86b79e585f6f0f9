package barnabas.sql.rest;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.http.jetty.JettyServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The routes of earlier releases stay. The list has each with its status for a request without a
/// body; lines are only added.
class RouteSurfaceTest {

  @Test
  void routesOfEarlierReleasesAreAnswered() throws Exception {
    List<String> released = Files.readAllLines(Path.of("src/test/resources/surface/routes.txt"));
    ScriptedSql sql = new ScriptedSql();
    var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    List<String> answers = new ArrayList<>();

    try (JettyServer server = RestServer.open(address, sql, sql);
        HttpClient client = HttpClient.newHttpClient()) {
      for (String line : released) {
        String[] words = line.split(" ", -1);
        HttpRequest request =
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + words[1]))
                .version(HttpClient.Version.HTTP_1_1)
                .method(words[0], BodyPublishers.noBody())
                .build();
        int status = client.send(request, BodyHandlers.discarding()).statusCode();
        answers.add(words[0] + " " + words[1] + " " + status);
      }
    }

    assertThat(answers).isNotEmpty().isEqualTo(released);
  }
}
