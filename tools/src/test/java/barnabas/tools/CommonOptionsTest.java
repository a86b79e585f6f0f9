package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.host.config.StartRefused;
import barnabas.tools.connection.Units;
import barnabas.tools.output.JsonText;
import barnabas.tools.output.JsonValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests dry runs, JSON, units and advice of several commands with one broker.
@Tag("slow")
class CommonOptionsTest {
  @TempDir static Path folder;
  @AutoClose private static Broker broker;

  @BeforeAll
  static void start() throws StartRefused, IOException {
    broker =
        new Broker(
            folder.resolve("data"),
            Map.of("schema.registry.listener", "127.0.0.1:0", "offsets.topic.num.partitions", "1"));
    Files.writeString(folder.resolve("int.avsc"), "\"int\"");
    Files.writeString(folder.resolve("long.avsc"), "\"long\"");
    run("topics add t --config retention.ms=3d --config segment.bytes=16M").done();
    broker.input("a\n", "produce", "t").done();
    Stream.of(
            "groups reset g --topic t --to-latest --execute",
            "quotas create --client c producer_byte_rate=1M",
            "users create alice --generate",
            "queues create q --attempts 3",
            "schemas create payments-value ~/int.avsc")
        .forEach(line -> run(line).done());
  }

  @Test
  void aDryRunChangesNothing() {
    List<String> before = state();

    for (String line :
        List.of(
            "topics create u",
            "topics alter t --partitions 5 --config retention.ms=1h",
            "topics delete t",
            "topics trim t --to-latest",
            "topics copy t u",
            "configs set --topic t retention.ms=1h",
            "configs delete --topic t retention.ms",
            "groups delete g",
            "groups forget g --topic t",
            "groups reset g --topic t --to-earliest",
            "quotas set --client c producer_byte_rate=1",
            "quotas delete --client c producer_byte_rate",
            "users add bob --generate",
            "users password alice --generate --iterations 5000",
            "users remove alice",
            "queues set q --attempts 4 --dead-letters",
            "queues reset q --topic t --to-latest",
            "queues delete q",
            "schemas register payments-value ~/long.avsc",
            "schemas delete payments-value --permanent",
            "schemas compatibility --set NONE",
            "schemas mode --set READONLY",
            "cluster elect",
            "cluster upgrade group.version 0 --downgrade",
            "backup ~/absent --unencrypted")) {
      assertThat(run(line + " --dry-run").done())
          .as(line)
          .anyMatch(said -> said.contains("dry run") || said.contains("nothing was changed"));
      assertThat(JsonText.read(run(line + " --dry-run --json").done().getFirst()))
          .as(line)
          .isNotNull();
    }
    CommandResult.of(
            "",
            "secure",
            "node",
            "n",
            "--host",
            "localhost",
            "--dry-run",
            "--dir",
            folder + "/absent")
        .done();

    assertThat(state()).isEqualTo(before);
    assertThat(folder.resolve("absent")).doesNotExist();
  }

  @Test
  void theBrokerValidatesADryRun() {
    Stream.of(
            "topics create t",
            "topics create u --replication-factor 3",
            "topics alter t --partitions 1",
            "configs set --topic t retention.ms=soon",
            "quotas set --client c speed=1",
            "groups delete absent",
            "queues delete g")
        .forEach(line -> run(line + " --dry-run").refused());
    assertThat(run("topics create t --json").out()).contains("\"ok\":false");
  }

  @Test
  void numbersMayHaveUnits() {
    assertThat(run("configs list --topic t").out()).contains("259200000", "16777216");
    assertThat(run("quotas list").out()).contains("1048576");
    assertThat(run("consume t --since 1h").done()).containsExactly("a");
    assertThat(run("groups describe g --trend 10ms").misused()).contains("whole seconds");
  }

  @Test
  void aQueueExistsOnceItIsSetAndARefusalLeavesNothing() {
    assertThat(run("queues set r --attempts 20 --dead-letters").refused())
        .contains("group.share.max.delivery.count.limit");

    assertThat(run("topics list").out()).doesNotContain("r.dlq");
    assertThat(run("queues list").out()).containsPattern("q +no workers");
  }

  @Test
  void aRestoreNamesTheBackupThatHasADeletedTopic() {
    run("topics create gone").done();
    String id =
        JsonValue.of(run("backup ~/backups --unencrypted --json").out())
            .at("results")
            .elements()
            .getFirst()
            .at("id")
            .text();
    run("topics remove gone").done();
    run("backup ~/backups --unencrypted").done();

    assertThat(run("restore ~/backups --topics gone").refused()).endsWith("--backup " + id);
  }

  @Test
  void aclsWarnOfAnUnknownUserAndAMissingGroup() throws StartRefused {
    var settings =
        Map.of(
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users",
            "User:ANONYMOUS");
    try (var secured = new Broker(folder.resolve("secured"), settings)) {
      secured.run("users", "add", "alice", "--generate").done();

      assertThat(secured.run("acls add --user alcie --role consumer --topic t".split(" ")).err())
          .contains("did you mean alice?", "--group");
    }
  }

  @Test
  void aMistypedSubjectGetsASuggestion() {
    assertThat(run("schemas check paymnets-value ~/int.avsc").err()).contains("payments-value?");
    run("schemas check paymnets-value ~/int.avsc --require-subject").refused();
  }

  @Test
  void theVersionIsAvailableAsJson() {
    assertThat(CommandResult.of("", "version", "--json").out()).startsWith("{\"version\":");
  }

  private static List<String> state() {
    return Stream.of(
            "topics list",
            "topics describe t",
            "groups describe g",
            "quotas list",
            "users list",
            "queues describe q",
            "schemas list",
            "schemas compatibility",
            "schemas mode",
            "cluster features")
        .flatMap(line -> run(line).done().stream())
        .toList();
  }

  private static CommandResult run(String line) {
    return broker.run(
        Stream.of(line.split(" "))
            .map(word -> word.replace("~", folder.toString()))
            .toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, 3 days, 259200000",
    "retention.ms, 30D, 2592000000",
    "retention.ms, 1.5 Hours, 5400000",
    "segment.ms, 1h 30min, 5400000",
    "segment.ms, 3 mins 20 s, 200000",
    "segment.ms, 5 milliseconds, 5",
    "retention.ms, Forever, -1",
    "retention.ms, 6M, 6M",
    "retention.ms, 3 months, 3 months",
    "retention.bytes, 1.5 GB, 1610612736"
  })
  void aConfigTakesAUnitAsPeopleTypeIt(String key, String typed, String stored) {
    assertThat(Units.plain(Map.of(key, typed))).containsEntry(key, stored);
  }

  @Test
  void aUnitThatMayMeanMonthsOrBitsIsNotConverted() {
    var typed = Map.of("retention.ms", "6m", "producer_byte_rate", "100Mb/s");

    assertThat(Units.plain(typed)).isEqualTo(typed);
  }
}
