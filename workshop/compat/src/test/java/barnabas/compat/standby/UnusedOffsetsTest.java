package barnabas.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Scenarios;
import barnabas.harness.Ports;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The features of a promoted cluster pass the offsets that the promotion has left unused.
@Tag("slow")
@Timeout(180)
class UnusedOffsetsTest {
  /// So many that a backward search gives up a step which reaches their start.
  private static final int LARGE_COUNT = 60_000;

  @TempDir static Path folder;
  @AutoClose private static Broker west;
  private static Cli cli;
  private static String console;

  @BeforeAll
  static void promote() throws IOException {
    console = "127.0.0.1:" + Ports.free();
    west =
        Broker.start(
            "schema.registry.listener=" + console,
            "remote.log.storage.url=" + folder.resolve("store"),
            "remote.log.manager.task.interval.ms=200",
            "log.retention.check.interval.ms=200",
            "log.initial.task.delay.ms=0",
            "log.cleaner.backoff.ms=200",
            "group.initial.rebalance.delay.ms=0");
    cli = Cli.of(west);
    try (Broker east = Broker.start("num.partitions=1", "group.initial.rebalance.delay.ms=0")) {
      Cli primary = Cli.of(east);
      primary.runWithInput(String.join("\n", large(0, LARGE_COUNT)) + "\n", "produce large");
      primary.runWithInput("a\nb\n", "produce small");
      primary.run("consume small --group behind --count 1");
      primary.run("queues set workers --from earliest");
      primary.run("consume small --queue workers --count 1");
      primary.runWithInput(keyed("k", "old") + keyed("k", "copied"), "produce tiered --json");
      cli.run("standby follow --once --from " + east.address());
    }
    cli.run("standby promote --execute");
    cli.runWithInput("c\n", "produce small");
  }

  @Test
  void theLastRecordsAreFound() throws IOException {
    List<String> last = large(LARGE_COUNT - 3, LARGE_COUNT);

    assertThat(cli.run("consume large --from -3").lines()).isEqualTo(last);
    assertThat(newestInConsole("large", 3)).isEqualTo(last.reversed());
    assertThat(cli.run("consume small --from -2").lines()).containsExactly("b", "c");
    assertThat(newestInConsole("small", 2)).containsExactly("c", "b");
  }

  @Test
  void groupsAndQueuesGoOnAlsoInACopy() {
    cli.run("topics copy small copy");

    assertThat(cli.run("consume copy --group behind").lines()).containsExactly("b", "c");
    assertThat(cli.run("consume small --group behind").lines()).containsExactly("b", "c");
    assertThat(cli.run("consume small --queue workers").lines()).containsExactly("b", "c");
    assertThat(cli.json("cluster").get("problems")).isEmpty();
  }

  @Test
  void aBackupIsRestored() {
    Path backups = folder.resolve("backups");

    cli.run("backup --topics small " + backups);
    cli.run("restore --topics small --prefix old- " + backups);

    assertThat(cli.run("consume old-small").lines()).containsExactly("a", "b", "c");
  }

  @Test
  void recordsAreUploadedAndCompacted() {
    cli.runWithInput(keyed("k", "new") + keyed("other", "last"), "produce tiered --json");

    cli.run(
        "configs set --force --topic tiered remote.storage.enable=true local.retention.ms=1 segment.ms=100"
            + " cleanup.policy=compact min.cleanable.dirty.ratio=0 max.compaction.lag.ms=100");

    Scenarios.await(
        "the compaction",
        Scenarios.RECOVERY_S,
        () -> Records.committed(west, "tiered").equals(List.of("new", "last")));
  }

  private static List<String> newestInConsole(String topic, int count) throws IOException {
    List<String> values = new ArrayList<>();
    for (String cursor = ""; values.size() < count; ) {
      String url = "http://%s/console/api/v1/topics/%s/records?limit=%d%s";
      JsonNode page;
      try (var in = URI.create(url.formatted(console, topic, count, cursor)).toURL().openStream()) {
        page = Cli.JSON.readTree(in);
      }
      page.path("records").forEach(each -> values.add(each.at("/value/text").asText()));
      cursor = "&cursor=" + page.path("cursor").asText();
    }
    return values.subList(0, count);
  }

  private static List<String> large(int from, int until) {
    return IntStream.range(from, until).mapToObj(i -> i + "x".repeat(300)).toList();
  }

  private static String keyed(String key, String value) {
    return "{\"key\":\"%s\",\"value\":\"%s\"}\n".formatted(key, value);
  }
}
