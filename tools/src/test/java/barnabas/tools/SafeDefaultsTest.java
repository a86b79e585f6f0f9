package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.queues.DeadLetterTopic;
import barnabas.application.Cluster;
import barnabas.application.Producer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// With default options, a command neither loses nor falsifies records, or it refuses.
@Tag("slow")
class SafeDefaultsTest extends OneBroker {

  @Test
  void everyReaderLeavesOutAbortedRecordsAndTellsOfAnOpenTransaction() {
    try (Producer producer = cluster.producer(Map.of("transactional.id", "payer"))) {
      run("topics create pay").done();
      producer.begin().join();
      producer.send("pay", "aborted").join();
      producer.abort().join();
      input("paid\n", "produce pay").done();
      producer.begin().join();
      producer.send("pay", "open").join();

      for (String command :
          List.of("consume pay", "consume pay --group payers", "consume pay --queue pay-queue")) {
        CommandResult read = run(command);
        assertThat(read.done()).containsExactly("paid");
        assertThat(read.err()).contains("stops before open transactions in [pay-0]");
      }
      assertThat(run("consume pay --isolation-level read_uncommitted").done()).hasSize(3);
      try (var consumer = cluster.consumer(Map.of("group.id", "java-payers"))) {
        consumer.subscribe("pay");
        assertThat(consumer.poll(Duration.ofMinutes(1)))
            .extracting(each -> each.text())
            .containsExactly("paid");
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"topic":"billing","value":"refund"}                  | --json
          {"timestamp":1,"value":2}                             | --json
          {"key":"a"}                                           | --json
          {"key":"a","value":1,"offset":7}                      | --json
          {"key":"a","value":1}/{"key":"a","value":1,"topic":2} | --json
          timestamp,value/2026-01-01,5                          | --csv
          key,partition,value/a,0,5                             | --csv
          """)
  void fieldsThatMayBeDataOrPartsOfARecordAreRefused(String lines, String format) {
    run("topics create ambiguous --if-not-exists").done();

    assertThat(input(lines.replace('/', '\n') + "\n", "produce ambiguous " + format).refused())
        .contains("is ambiguous", "--as-value");
  }

  @Test
  void aCopyKeepsEveryPartOfItsRecords() {
    String records =
        """
        {"key":{"base64":"/wA="},"value":null,"headers":[{"name":"h","value":null}],"timestamp":"1h"}
        {"value":{"base64":"gA=="}}
        {"key":"","value":"{\\"base64\\":\\"AA==\\"}"}
        """;
    input(records, "produce original --json --as-record").done();
    String exported = run("consume original --json").out();

    input(exported, "produce copy --json").done();

    assertThat(run("consume copy --json").out())
        .hasLineCount(3)
        .isEqualTo(exported.replace("original", "copy"));
  }

  @Test
  void aTransactionCommitsOnlyInputThatIsKnownToBeWhole() throws IOException {
    run("topics create whole").done();
    String produce = "produce whole --transactional-id whole";
    Path file = Files.writeString(folder.resolve("whole.txt"), "file\n");

    assertThat(input("a\n", produce).misused()).contains("--expect-records", "--file");
    assertThat(input("a\n", produce + " --expect-records 2").refused()).contains("has 1 record");
    assertThat(input("a\nb", produce + " --commit-at-eof").refused()).contains("no line end");
    assertThat(input("[{\"a\":1},", produce + " --commit-at-eof --json").refused())
        .contains("ends before its JSON array", "nothing is committed");
    input("counted\n", produce + " --expect-records 1").done();
    run(produce + " --file " + file).done();

    assertThat(run("consume whole --follow -n 2").done()).containsExactly("counted", "file");
  }

  @Test
  void unknownConfigsAndGroupsAreNotTakenForHarmlessOnes(@TempDir Path own) throws Exception {
    var settings =
        Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found", "true",
            "offsets.topic.num.partitions", "1");
    try (var secured = new Broker(own, settings);
        var client = Cluster.at(secured.address);
        var worker = client.queueConsumer(Map.of("group.id", "shared"))) {
      Function<String, CommandResult> run = command -> secured.run(command.split(" "));
      for (String topic : List.of("dark", "hidden", "open")) {
        secured.input("x\n", "produce", topic).done();
      }
      run.apply("groups reset g --topic dark --to-earliest --execute").done();
      run.apply("queues reset old --topic open --to-earliest --execute").done();
      run.apply("configs delete --group old share.isolation.level").done();
      worker.subscribe("hidden");
      assertThat(worker.poll(Duration.ofMinutes(1))).hasSize(1);
      String allow = "acls add --user ANONYMOUS --operation ";
      for (String operation : List.of("read", "write", "delete", "alter")) {
        run.apply(allow + operation + " --topic dark").done();
      }
      run.apply(allow + "alter-configs --group old").done();
      run.apply("acls add --user other --operation read --topic hidden").done();

      for (String command :
          List.of(
              "topics delete dark",
              "topics trim dark --to-latest --execute",
              "topics alter dark --partitions 3",
              "groups delete g",
              "groups forget g --topic dark")) {
        assertThat(run.apply(command).refused())
            .contains("can't read the configs of dark", "--force");
      }
      assertThat(secured.input("-\n", "produce", "dark", "-k", "k", "--null=-").refused())
          .contains("can't read the configs of dark", "--by-hash");
      secured.input("-\n", "produce", "dark", "-k", "k", "--null=-", "--by-hash").done();
      secured.input("v\n", "produce", "dark", "-k", "k").done();
      run.apply("topics delete dark --force").done();

      assertThat(run.apply("queues set old --attempts 3 --json").out())
          .contains("share.delivery.count.limit")
          .doesNotContain("share.isolation.level");
      try (var second = client.queueConsumer(Map.of("group.id", "shared"))) {
        second.subscribe("open");
        assertThat(second.poll(Duration.ofMinutes(1))).hasSize(1);
      }
    }
  }

  @Test
  void aTopicWithDeadLettersIsDeletedOnlyByForce() {
    run("topics create mail").done();
    run("queues reset mailers --topic mail --to-earliest --execute").done();
    run("topics delete mailers.dlq --dry-run").done();
    input("letter\n", "produce mailers.dlq").done();

    assertThat(run("topics delete mailers.dlq").refused())
        .contains("dead letters of the queue mailers");
    assertThat(run("configs describe --topic mailers.dlq").out())
        .containsPattern("retention.bytes\\W+-1");
  }

  @Test
  void aSinksDeadLetterTopicObeysARuleAndIsCheckedOnlyWhenItsSettingsChange(@TempDir Path own)
      throws Exception {
    try (var ruled =
            new Broker(own, Map.of("topic.rules.configs", "retention.ms=3600000..2592000000"));
        var admin = ruled.admin()) {
      String key = "errors.deadletterqueue.topic.name";
      ruled.run("topics", "create", "small").done();

      DeadLetterTopic.create(admin, Map.of(key, "letters"), Map.of());
      DeadLetterTopic.create(admin, Map.of(key, "small", "tasks.max", "2"), Map.of(key, "small"));

      assertThat(ruled.run("topics", "list").out()).contains("letters");
      assertThatThrownBy(
              () -> DeadLetterTopic.create(admin, Map.of(key, "small"), Map.of(key, "letters")))
          .hasMessageContaining("too large for small");
    }
  }

  @Test
  void aBareNumberIsAnOffsetOrIsRefused() {
    input("x\n".repeat(300), "produce range").done();

    assertThat(run("consume range -p 0 --from 100 --until 200 --format %o\\n").done())
        .hasSize(100)
        .startsWith("100")
        .endsWith("199");
    assertThat(run("consume range --until 999").done()).hasSize(300);
    assertThat(run("consume range --from 200 --until 100").misused()).contains("before --from");
    assertThat(run("consume range --from 301").refused()).contains("beyond the end offset 300");
    assertThat(run("consume range --until 1700000000").refused()).contains("is an offset");
    assertThat(run("consume range --since 200").misused()).contains("not a time");
    assertThat(run("topics trim range --to-time 200").misused()).contains("not a time");
    assertThat(run("topics trim range --to-offset 1700000000000 --execute").misused())
        .contains("seems to be a time");
  }

  @Test
  void aCopyOfOldRecordsIntoANewTopicIsRefused() {
    assertThat(input("x\n", "produce old --timestamp 8d").refused())
        .contains("topics create old --config retention.ms=-1", "--allow-expired");
    assertThat(run("topics list").out()).doesNotContain("old ");
    input("x\n", "produce old --timestamp 8d --allow-expired").done();
  }

  @Test
  void unreadRecordsOfAHoldAreNeitherDeletedNorTrimmed() {
    run("topics create held --config retention.holds=billing").done();
    input("x\n".repeat(100), "produce held --transactional-id held --expect-records 100").done();
    run("consume held --group billing --follow -n 40").done();

    assertThat(run("topics delete held").refused()).contains("the hold billing", "--force");
    assertThat(run("topics trim held --to-offset 50 --execute").refused()).contains("10 records");
    run("topics trim held --to-offset 40 --execute").done();
    run("groups reset billing --topic held --to-offset 100 --execute").done();

    // Only the transaction's marker is left.
    run("topics delete held").done();
  }

  @Test
  void aTopicThatAServiceNeedsIsDeletedOnlyByForce() {
    run("topics create _barnabas_sql barnabas-connect-configs sales sales.dlq spare").done();
    String source =
        "{\"statements\":[\"CREATE STREAM S WITH (KAFKA_TOPIC='sales', DEAD_LETTER_TOPIC='sales.dlq');\"]}";
    input("query/Q1 " + source + "\n", "produce _barnabas_sql -K", " ").done();
    input(
            "source/T " + source.replace("STREAM S", "TABLE T") + "\n",
            "produce _barnabas_sql -K",
            " ")
        .done();
    input("row\n", "produce sales").done();
    String sinks =
        """
        connector-archive {"properties":{"topics.regex":"sal.*"}}
        connector-removed {"properties":{"topics":"spare, sales"}}
        connector-removed NULL
        """;
    input(sinks, "produce barnabas-connect-configs --null NULL -K", " ").done();

    assertThat(run("topics alter sales --partitions 2").refused())
        .contains("SQL stream or table T");
    run("groups reset connect-archive --topic sales --to-earliest --execute").done();
    assertThat(run("groups delete connect-archive").refused()).contains("the connector archive");
    assertThat(run("topics delete spare sales").refused())
        .contains("the SQL query Q1", "the connector archive")
        .doesNotContain("removed");
    assertThat(run("topics delete _barnabas_sql").refused()).contains("the state of SQL");
    assertThat(run("topics delete sales.dlq").refused()).contains("the SQL query Q1");
    run("topics delete spare").done();
    run("topics delete sales _barnabas_sql barnabas-connect-configs --force").done();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a | retention.ms=30d    | topics alter %s --config retention.ms=1d        | retention would delete up to 20 records
          b | retention.ms=-1     | topics alter %s --delete-config retention.ms    | retention would delete up to 20 records
          c | retention.ms=-1     | configs set --topic %s retention.bytes=0        | retention would delete up to 25 records
          d | retention.ms=-1     | topics alter %s --config cleanup.policy=compact | compaction would delete up to 23 records
          e | cleanup.policy=compact | configs delete --topic %s cleanup.policy     | retention would delete up to 20 records
          f | retention.holds=g   | topics alter %s --delete-config retention.holds | retention would delete up to 20 records
          g | retention.holds=g   | topics alter %s --config retention.hold.max.ms=0 | retention would delete up to 20 records
          """)
  void aConfigThatDeletesRecordsIsCountedAndNeedsForce(
      String name, String config, String change, String loss) {
    String topic = "config-" + name;
    run("topics create " + topic + " --config " + config).done();
    input("x\n".repeat(20), "produce " + topic + " -k old --timestamp 10d --allow-expired").done();
    input("x\n".repeat(5), "produce " + topic + " -k new").done();
    String command = change.formatted(topic);

    assertThat(run(command + " --dry-run").err()).contains(loss);
    assertThat(run(command).refused()).contains(loss, "--force");
    run(command + " --force").done();
    run("topics delete " + topic + " --force").done();
  }

  @Test
  void aLowerHoldLimitCountsTheExpiredTasksOfAQueue() {
    run("topics create late --config retention.ms=-1").done();
    input("a\nb\n", "produce late --timestamp 10d").done();
    run("queues reset late-queue --topic late --to-earliest --execute").done();
    run("topics alter late --config retention.holds=g").done();
    run("topics alter late --config retention.ms=7d").done();
    run("topics alter late --delete-config retention.holds --force").done();

    assertThat(run("topics alter late --config retention.hold.max.ms=0").refused())
        .contains("2 records of late");
    run("topics delete late --force").done();
  }

  @Test
  void aSizeLimitNeedsForceOnlyBelowTheTopicsSize() {
    input(("x".repeat(999) + "\n").repeat(100), "produce sized").done();

    run("topics alter sized --config retention.bytes=1M").done();
    assertThat(run("topics alter sized --config retention.bytes=50000").refused())
        .containsPattern("up to 5\\d records");
  }

  @Test
  void aBrokersDefaultIsCheckedForTheTopicsThatInheritIt() {
    run("topics create inheriting").done();
    run("topics create own --config retention.ms=5d").done();
    input("x\n", "produce inheriting --timestamp 2d").done();
    input("x\n", "produce own --timestamp 2d").done();

    for (String brokers : List.of("--all-brokers", "--broker 1")) {
      assertThat(run("configs set " + brokers + " log.retention.ms=1d").refused())
          .contains("1 record of inheriting")
          .doesNotContain("of own");
    }
    run("topics alter own --config retention.ms=3d").done();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a | topics alter %s --config cleanup.policy=compact | is compacted
          b | topics alter %s --config iceberg.enable=true --config iceberg.mode=upsert | Iceberg table
          c | queues reset by-key --topic %s --to-earliest --execute | the queue by-key
          """)
  void partitionsAreAddedOnlyByForceIfKeysMustStay(String name, String setup, String reason) {
    String topic = "keyed-" + name;
    String grow = "topics alter " + topic + " --partitions ";
    run("configs set --group by-key share.key.ordering.enable=true").done();
    run("topics create " + topic).done();
    run(setup.formatted(topic)).done();
    run(grow + 2).done();
    input("x\n", "produce " + topic + " -k key").done();

    assertThat(run(grow + 3).refused()).contains(reason, "--force");
    assertThat(run(grow + "3 --force").done()).containsExactly(topic + " has 3 partitions");
  }

  @Test
  void noGroupSkipsTheFirstRecordsOfANewPartition() {
    input("old\n", "produce growing").done();
    run("consume growing --group resting").done();
    try (var running = cluster.consumer(Map.of("group.id", "running"))) {
      running.subscribe("growing");
      assertThat(running.poll(Duration.ofMinutes(1))).hasSize(1);

      assertThat(run("topics alter growing --partitions 2").refused())
          .contains("the group running", "--force")
          .doesNotContain("resting");
    }
    run("topics alter growing --partitions 2").done();
    input("new\n", "produce growing -p 1").done();

    assertThat(run("consume growing --group resting --from latest").done()).containsExactly("new");
  }

  @Test
  void anIcebergTableHoldsItsTopicWithoutBeingNamed() {
    run("topics create lake --config iceberg.enable=true").done();
    input("a\n", "produce lake").done();

    for (String command :
        List.of(
            "topics delete lake",
            "topics trim lake --to-latest --execute",
            "topics alter lake --config retention.hold.table=false")) {
      assertThat(run(command).refused()).contains("Iceberg table", "--force");
    }
  }

  @Test
  void aRemovedUserLeavesNoPermissionsAndAWorkerBeginsNoUnsafeQueue(@TempDir Path own)
      throws Exception {
    var settings =
        Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found", "true",
            "offsets.topic.num.partitions", "1");
    try (var secured = new Broker(own, settings);
        var client = Cluster.at(secured.address);
        var worker = client.queueConsumer(Map.of("group.id", "blind"))) {
      for (String user : List.of("leaver", "returner")) {
        secured.run("users", "add", user, "--generate").done();
        secured.run(("acls add --operation read --topic open --user " + user).split(" ")).done();
      }
      secured.run("acls add --deny --operation read --topic shut --user leaver".split(" ")).done();
      secured.run("acls add --operation read --group blind --user ANONYMOUS".split(" ")).done();
      secured.input("task\n", "produce", "tasks").done();

      secured.run("users", "remove", "leaver").done();
      assertThat(secured.run("acls", "list", "--user", "leaver").out())
          .contains("shut")
          .doesNotContain("open");
      assertThat(secured.run("users", "remove", "returner").refused())
          .contains("everyone could use");
      secured.run("users", "remove", "returner", "--keep-acls").done();
      assertThat(secured.run("acls", "list", "--user", "returner").out()).contains("open");

      assertThat(secured.run("consume", "tasks", "--queue", "blind").refused())
          .contains("DESCRIBE_CONFIGS");
      worker.subscribe("tasks");
      assertThatThrownBy(() -> worker.poll(Duration.ofMinutes(1)))
          .hasMessageContaining("DESCRIBE_CONFIGS");
    }
  }

  @Test
  void aTableWhoseNumbersContradictEachOtherIsNotWritten() throws IOException {
    run("topics create amounts").done();
    String rows = "id;amount\n1;1.200\n" + "2;7\n".repeat(3_000) + "3;10,5\n";
    Path file = Files.writeString(folder.resolve("amounts.csv"), rows);
    String produce = "produce amounts --csv --separator ;";

    assertThat(run(produce + " --file " + file).refused())
        .contains("line 3003", "'1.200'", "'10,5'", "--decimal-comma", "--text-columns");
    assertThat(input("id;amount\n1;10,5\n2;1.200\n", produce).refused()).contains("line 3");
    assertThat(run("consume amounts").done()).isEmpty();
    run(produce + " --text-columns amount --file " + file).done();
  }

  @Test
  void aTimeSelectsByTheRecordsOwnTimestamps() {
    run("topics create times --config retention.ms=-1").done();
    String produce = "produce times --fields timestamp,value";
    input("1000\ta\n", produce + " --transactional-id times --expect-records 1").done();
    run("consume times --follow -n 1").done();
    input("2000\tb\n9000\tlate\n3000\tc\n", produce).done();

    assertThat(run("consume times --until 1970-01-01T00:00:05Z").done())
        .containsExactly("a", "b", "c");
    run("groups reset timed --topic times --to-time 1970-01-01T00:00:05Z --execute").done();
    assertThat(run("consume times --group timed").done()).startsWith("late");
  }
}
