package barnabas.tools.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.DeadLetterHeaders;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.ProxiedBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands that read batches, with a network that changes a record.
class DamagedFetchTest {
  @TempDir static Path folder;
  @AutoClose private static ProxiedBroker source;

  @BeforeAll
  static void start() throws Exception {
    source = new ProxiedBroker(folder.resolve("source"), Set.of());
    run("topics create jobs --partitions 1").done();
    run("queues set workers --dead-letters").done();
    String headers =
        Map.of(
                DeadLetterHeaders.GROUP,
                "workers",
                DeadLetterHeaders.TOPIC,
                "jobs",
                DeadLetterHeaders.PARTITION,
                "0",
                DeadLetterHeaders.OFFSET,
                "0")
            .entrySet()
            .stream()
            .map(each -> "'%s':'%s'".formatted(each.getKey(), each.getValue()))
            .collect(Collectors.joining(","));
    for (String value : List.of("intact", "payment")) {
      String letter = "{'key':'k','value':'%s','headers':{%s}}".formatted(value, headers);
      source
          .broker
          .input(letter.replace('\'', '"'), "produce", "workers.dlq", "--json", "--as-record")
          .done();
    }
    source.damagedText = "payment";
  }

  @Test
  void aDamagedDeadLetterIsNotSentAgain() {
    assertFindsDamage(run("queues resend workers --topic jobs --execute"));

    assertThat(run("consume jobs").done()).isSubsetOf("intact");
  }

  @Test
  void aBackupStops() {
    assertFindsDamage(source.broker.run("backup", folder.resolve("backup").toString()));
  }

  @Test
  void anImportStops() throws Exception {
    try (var target = new Broker(folder.resolve("target"))) {
      assertFindsDamage(target.run("import", "--from", source.address(), "--once"));
    }
  }

  private static void assertFindsDamage(CommandResult result) {
    assertThat(result.code()).as(result.out() + result.err()).isEqualTo(1);
    assertThat(result.err()).contains("the batch at offset 1", "workers.dlq", "checksum");
  }

  private static CommandResult run(String command) {
    return source.broker.run(command.split(" "));
  }
}
