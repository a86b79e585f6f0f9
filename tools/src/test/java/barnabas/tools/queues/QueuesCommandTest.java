package barnabas.tools.queues;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Broker;
import barnabas.tools.ProxiedBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `queues` and `consume --queue` with a real broker.
@Tag("slow")
class QueuesCommandTest {
  @TempDir static Path folder;
  @AutoClose private static Broker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = new Broker(folder, Map.of("group.share.min.record.lock.duration.ms", "1000"));
  }

  @Test
  void anAcceptedRecordIsNotDeliveredAgain() {
    queue("once", "k:a\nk:b\nk:c\n");

    assertThat(work("once", 2)).containsExactly("a", "b");
    assertThat(work("once", 1)).containsExactly("c");

    assertThat(broker.run("queues", "describe", "once").done())
        .contains("once  no workers; accepted 3, failed attempts 0, given up 0");
    assertThat(broker.run("queues", "list").done())
        .anyMatch(line -> line.matches("once +no workers +once +0 +0 +0 +0 +0"));
    assertThat(broker.run("groups", "describe", "once").refused()).contains("queues describe once");
    broker.run("queues", "delete", "once").done();
    assertThat(broker.run("queues", "describe", "once").refused()).contains("there is no queue");
  }

  @Test
  void theBackoffTakesAllFormsOfDurations() {
    broker.run("queues", "set", "forms", "--backoff", "1s, 1.5s,1h 30min,1.5 days").done();

    assertThat(broker.run("configs", "describe", "--group", "forms").out())
        .contains("1s,1500ms,5400s,129600s");
  }

  @Test
  void releasingEndsAtTheGroupsLockLimit() {
    queue("limited", "k:a\n".repeat(200));
    broker
        .run("configs set --group limited share.partition.max.record.locks=150".split(" "))
        .done();

    var result = broker.run("consume limited --queue limited --release".split(" "));

    assertThat(result.code()).isZero();
    assertThat(result.out().lines()).hasSize(150);
    assertThat(result.err()).contains("may have more records");
  }

  @Test
  void aReleasedRecordWaitsAndBlocksOnlyItsKey() {
    queue("ordered", "k:a\nk:b\nother:c\n", "--backoff", "1h", "--order-by-key");

    assertThat(work("ordered", 1, "--release")).containsExactly("a");
    assertThat(work("ordered", 1)).containsExactly("c");

    assertThat(broker.run("queues", "describe", "ordered", "--json").out())
        .contains("\"available\":0,\"acquired\":0,\"delayed\":1,\"blocked\":1")
        .contains("\"offset\":0,\"state\":\"delayed\",\"attempts\":1,\"lastFailure\":\"released\"");
  }

  @Test
  void deadLettersAreListedAndSentAgainOnce() {
    queue("failing", "k1:a\nk2:b\n", "--dead-letters");
    work("failing", 2, "--reject");
    broker.run("consume", "failing.dlq", "--follow", "--from", "earliest", "-n", "2").done();

    assertThat(broker.run("queues", "dead", "failing", "--key", "k2").done())
        .hasSize(2)
        .anyMatch(line -> line.matches(".* failing +0 +1 +1 +rejected .* k2 +b +-"));
    assertThat(broker.run("queues", "resend", "failing", "--all").done())
        .containsExactly("2 dead letters would be sent again; add --execute to do it");
    assertThat(broker.run("queues", "resend", "failing", "--key", "k2", "--execute").done())
        .containsExactly("sent 1 dead letter again");
    assertThat(broker.run("queues", "resend", "failing", "--all", "--execute").done())
        .containsExactly("sent 1 dead letter again");
    assertThat(work("failing", 2)).containsExactly("b", "a");
  }

  @Test
  void aLetterWithoutACopyIsNotTakenFromANewTopicWithTheOldName() {
    queue("renewed", "k:a\nk:b\n", "--dead-letters");
    broker
        .run(
            "configs",
            "set",
            "--group",
            "renewed",
            "errors.deadletterqueue.copy.record.enable=false")
        .done();
    work("renewed", 2, "--reject");
    broker.run("consume", "renewed.dlq", "--follow", "--from", "earliest", "-n", "2").done();
    broker.run("queues", "resend", "renewed", "--id", "0-0", "--execute").done();
    assertThat(work("renewed", 1)).containsExactly("a");

    broker.run("topics", "delete", "renewed").done();
    queue("renewed", "k:x\nk:y\n");

    assertThat(broker.run("queues", "resend", "renewed", "--topic", "renewed", "--execute").err())
        .contains("1 dead letter could not be sent");
    assertThat(broker.run("consume", "renewed", "--from", "earliest").done())
        .containsExactly("x", "y");
  }

  @Test
  void aLetterThatNamesAnotherTopicIsNotSentThere() {
    queue("forged", "k:a\n", "--dead-letters");
    work("forged", 1);
    broker.run("topics", "create", "payments").done();
    List<String> headers =
        Stream.of("group=forged", "topic=payments", "partition=0", "offset=0")
            .flatMap(each -> Stream.of("--header", "__dlq.errors." + each))
            .toList();
    broker
        .input(
            "pay\n",
            Stream.concat(Stream.of("produce", "forged.dlq"), headers.stream())
                .toArray(String[]::new))
        .done();

    assertThat(broker.run("queues", "resend", "forged", "--all", "--execute").err())
        .contains("skipped 1 dead letter of topics that the queue does not read");
    assertThat(broker.run("consume", "payments", "--from", "earliest").done()).isEmpty();
  }

  @Test
  void aLetterThatItsTopicRefusesStopsNoOther() {
    String large =
        new Random(1).ints(2_000_000, 'a', 'z').mapToObj(Character::toString).collect(joining());
    queue("large", "", "--dead-letters");
    broker.run("configs", "set", "--topic", "large", "max.message.bytes=3000000").done();
    broker
        .input(
            "k1:" + large + "\nk2:b\n",
            "produce",
            "large",
            "--fields",
            "key,value",
            "--separator",
            ":",
            "-X",
            "max.request.size=3000000")
        .done();
    work("large", 2, "--reject");
    assertThat(
            broker.run("consume", "large.dlq", "--follow", "--from", "earliest", "-n", "2").done())
        .containsExactly(large, "b");
    broker.run("configs", "set", "--topic", "large", "max.message.bytes=100000").done();

    assertThat(broker.run("queues", "resend", "large", "--all", "--execute").err())
        .contains("refused: 1 dead letter, first 0-0: ");

    assertThat(work("large", 1)).containsExactly("b");
  }

  @Test
  void aRunThatReleasesPrintsEachRecordOnce() {
    queue("peek", "k:a\nk:b\n");

    assertThat(broker.run("consume", "peek", "--queue", "peek", "--release").done())
        .containsExactly("a", "b");

    assertThat(broker.run("queues", "describe", "peek").done())
        .contains("peek  no workers; accepted 0, failed attempts 2, given up 0");
  }

  @Test
  void aRunThatReleasesSaysThatTheLockLimitMayHaveEndedIt() {
    queue("many", "k:a\n".repeat(2_001));

    var run = broker.run("consume", "many", "--queue", "many", "--release");

    assertThat(run.out().lines()).hasSize(2_000);
    assertThat(run.err()).contains("may have more records");
  }

  @Test
  void aRunThatReleasesEndsBeforeItsLocksExpire() {
    queue("brief", "k:a\nk:b\n");
    broker.run("configs set --group brief share.record.lock.duration.ms=1000".split(" ")).done();

    var run = broker.run("consume brief --queue brief --release".split(" "));

    assertThat(run.out().lines()).containsExactly("a");
    assertThat(run.code()).isOne();
    assertThat(run.err()).contains("share.record.lock.duration.ms");
  }

  @Test
  void aRunWaitsForTheLocksOfItsLostConnection(@TempDir Path own) throws Exception {
    try (var proxied = new ProxiedBroker(own, Set.of())) {
      Broker lossy = proxied.broker;
      lossy.run("topics create t --partitions 1".split(" ")).done();
      lossy.input("first\n", "produce", "t").done();
      lossy.run("queues set q --from earliest --order-by-key --lock 8s".split(" ")).done();
      lossy.run("consume t --queue q --follow -n 1".split(" ")).done();
      lossy.input("lost once\n", "produce", "t").done();
      proxied.losesResponse.set(true);
      proxied.damagedText = "lost once";

      var run = lossy.run("consume t --queue q -X default.api.timeout.ms=5000".split(" "));

      assertThat(run.code()).as(run.err()).isZero();
      assertThat(run.out().lines()).containsExactly("lost once");
      assertThat(proxied.losesResponse).isFalse();
    }
  }

  @Test
  void aRecordIsNotAcceptedIfTheRegistryFails() {
    queue("encoded", "k:\0\0\0\0\1a\n");

    var run = broker.run("consume encoded --queue encoded --decode -n 1".split(" "));

    assertThat(run.code()).as(run.err()).isOne();
    assertThat(work("encoded", 1)).hasSize(1);
  }

  @Test
  void aResetDeliversFinishedRecordsAgain() {
    queue("again", "k:a\n");
    work("again", 1);

    broker.run("queues", "reset", "again", "--topic", "again", "--to-earliest", "--execute").done();

    assertThat(work("again", 1)).containsExactly("a");
  }

  @Test
  void mistakesAreNamed() {
    assertThat(broker.run("queues", "describe", "absent").refused())
        .contains("there is no queue absent");
    assertThat(broker.run("queues", "set", "q", "--backoff", "soon").refused())
        .contains("share.retry.backoff");
    assertThat(broker.run("queues", "set", "q", "--dead-letter-topic", "failed").misused())
        .contains("must end with .dlq");
    assertThat(broker.run("queues", "dead", "absent").refused()).contains("there is no queue");
    assertThat(broker.run("produce", "t", "-H", "barnabas-deliver-at=10m").misused())
        .contains("not a time");
    assertThat(broker.run("consume", "t", "--release").misused()).contains("with --queue");
  }

  /// Creates a topic and a queue with this name.
  private static void queue(String name, String lines, String... options) {
    broker.run("topics", "create", name, "--partitions", "1").done();
    broker.input(lines, "produce", name, "--fields", "key,value", "--separator", ":").done();
    run(List.of("queues", "set", name, "--from", "earliest"), options);
  }

  private static List<String> work(String name, int count, String... options) {
    return run(List.of("consume", name, "--queue", name, "--follow", "-n", "" + count), options);
  }

  private static List<String> run(List<String> command, String... options) {
    return broker
        .run(Stream.concat(command.stream(), Stream.of(options)).toArray(String[]::new))
        .done();
  }
}
