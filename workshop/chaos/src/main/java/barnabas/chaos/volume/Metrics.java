package barnabas.chaos.volume;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// One scrape of a node's metrics.
record Metrics(List<String> lines) {
  private static final int TIMEOUT_MS = 30_000;

  static Metrics scrape(int port) throws IOException {
    var connection = URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openConnection();
    connection.setReadTimeout(TIMEOUT_MS);
    try (InputStream page = connection.getInputStream()) {
      return new Metrics(new String(page.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
    }
  }

  double sum(String name) {
    return sum(name, "");
  }

  /// The sum of the series whose labels contain a text.
  double sum(String name, String label) {
    String prefix = "barnabas_" + name;
    return lines.stream()
        .filter(line -> line.startsWith(prefix) && line.contains(label))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }
}
