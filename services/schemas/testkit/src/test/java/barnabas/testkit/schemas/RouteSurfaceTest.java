package barnabas.testkit.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.testkit.Barnabas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The routes of earlier releases stay. Lines are only added to their list.
class RouteSurfaceTest {
  @Test
  void routesOfEarlierReleasesAreAnswered() throws IOException {
    List<String> released = Files.readAllLines(Path.of("src/test/resources/surface/routes.txt"));

    try (var broker = Barnabas.start()) {
      var rest = new Rest(broker.schemaRegistryUrl());

      assertThat(released).isNotEmpty().allMatch(route -> exists(rest, route));
      assertThat(List.of("GET /nothing", "PUT /subjects")).noneMatch(route -> exists(rest, route));
    }
  }

  /// A missing subject or schema has the status 404 too, but an error code of five digits.
  private static boolean exists(Rest rest, String route) {
    String[] words = route.replace("{}", "1").split(" ", -1);
    int code = rest.send(words[0], words[1], new byte[0]).code();
    return code != 404 && code != 405;
  }
}
