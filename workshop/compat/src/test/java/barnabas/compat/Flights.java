package barnabas.compat;

import barnabas.compat.harness.Checkout;
import barnabas.compat.harness.Suite;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/// The quickstart's 20,000 flights, which npm fetches at their first use.
public final class Flights {
  private Flights() {}

  public static List<JsonNode> all() throws IOException {
    Path folder = Checkout.TARGET.toAbsolutePath().resolve("flights");
    Path file = folder.resolve("node_modules/vega-datasets/data/flights-20k.json");
    new Suite.Preparation(
            file,
            List.of(
                "npm", "install", "--silent", "--prefix", folder.toString(), "vega-datasets@3.2.1"))
        .prepare();
    return Cli.JSON.readTree(file.toFile()).valueStream().toList();
  }

  public static long timeMs(JsonNode flight) {
    String date = flight.get("date").asText();
    return Instant.parse(date.replace('/', '-').replace(' ', 'T') + ":00Z").toEpochMilli();
  }
}
