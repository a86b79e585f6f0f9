package barnabas.tools.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.TopicPartition;
import barnabas.host.config.StartRefused;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.output.JsonText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `transactions`, and the other commands where there are markers, aborted and open transactions.
@Tag("slow")
public class TransactionsCommandTest {

  private static final String COMMITTED = "consume t --isolation-level read_committed";

  @TempDir Path folder;
  private Broker broker;
  private Cluster cluster;

  @BeforeEach
  void start() throws StartRefused {
    broker =
        new Broker(
            folder,
            Map.of("offsets.topic.num.partitions", "3", "group.initial.rebalance.delay.ms", "0"));
    cluster = Cluster.at(broker.address);
    run("topics create t --partitions 1").done();
  }

  @AfterEach
  void stop() {
    cluster.close();
    if (broker != null) {
      broker.close();
    }
  }

  @Test
  void anOpenTransactionIsShownWithWhatItHoldsUpAndAbortedByFencing() {
    run("groups reset readers --topic t --to-earliest --execute").done();
    Producer producer = open(cluster, "slow", "t", "x", "y");
    var consumer = cluster.consumer(Map.of("group.id", "readers", "enable.auto.commit", "false"));
    consumer.assign(List.of(new TopicPartition("t", 0)));
    producer.sendOffsets(consumer, Map.of(new TopicPartition("t", 0), 1L)).join();
    broker.input("behind\n", "produce", "t").done();

    assertThat(run("transactions list --state ongoing").done().getLast())
        .matches("slow +Ongoing .* s +2 +4 +readers");
    assertThat(run("transactions describe slow").done())
        .anyMatch(line -> line.matches("t +0 .* 0 +3 +readers"))
        .anyMatch(line -> line.matches("__consumer_offsets .* 1 +readers"));
    assertThat(run("groups describe readers").out()).contains("3 records behind");
    assertThat(run("topics producers t --json").out()).contains("\"openFrom\":0");
    assertThat(run("transactions find-hanging").done()).containsExactly("no transaction hangs");
    assertThat(run("transactions abort --topic t").refused()).contains("transactions abort slow");
    assertThat(run("transactions abort slow --dry-run").out()).contains("nothing was changed");
    CommandResult held = run(COMMITTED);
    assertThat(held.done()).isEmpty();
    assertThat(held.err()).contains("open transactions in [t-0]");

    assertThat(run("transactions abort slow --json").out()).contains("\"aborted\":true");

    assertThat(run(COMMITTED).done()).containsExactly("behind");
    assertThatThrownBy(producer.commit()::join).hasMessageContaining("PRODUCER_FENCED");
    assertThat(run("transactions abort slow").refused()).contains("no transaction to abort");
    assertThat(run("transactions abort slo").refused()).contains("no transactional id slo");
    String line = "barnabas transactions abort -b " + broker.address + " s";
    assertThat(CommandResult.ofCompletion(line).done()).containsExactly("slow");
  }

  @Test
  void theTimesOfMarkersNeitherStartNorEndAReading() {
    // Retention would delete records of the year 2001 at its first check.
    run("topics alter t --config retention.ms=-1").done();
    for (String day : List.of("01", "02", "03", "01", "04")) {
      String produce =
          "produce t --transactional-id import --commit-at-eof --timestamp 2001-01-" + day;
      broker.input(day + "\n", produce.split(" ")).done();
    }

    assertThat(run("consume t --until 2001-01-03").done()).containsExactly("01", "02", "01");
    assertThat(run("consume t --until 2001-01-05").done()).hasSize(5);
    assertThat(run("consume t --from 2001-01-03").done()).containsExactly("03", "01", "04");
    assertThat(run("consume t --from 2001-01-05").done()).isEmpty();
    assertThat(run(COMMITTED + " --from 2001-01-02 --until 2001-01-03").done())
        .containsExactly("02");
  }

  @Test
  void aHangingTransactionIsFoundAndAbortedBesideALiveOne() throws IOException, StartRefused {
    open(cluster, "orphan", "t", "x");
    restartWithoutTheCoordinatorsLog(Map.of());
    open(cluster, "done", "t", "a").commit().join();
    Producer live = open(cluster, "live", "t", "b");

    assertThat(run("transactions abort --topic t --start-offset 1").refused()).contains("no such");
    assertThat(run("transactions abort --topic t --dry-run").done()).hasSize(3);
    assertThat(run("transactions find-hanging").done())
        .hasSize(2)
        .anyMatch(line -> line.matches("t +0 .* 0 +4 +-"));

    run("transactions abort --topic t").done();
    live.commit().join();

    assertThat(run("transactions find-hanging --json").done()).containsExactly("[]");
    assertThat(run(COMMITTED).done()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--transactional-id live",
        "--transactional-id-prefix li",
        "--transactional-id *",
        "--topic __transaction_state"
      })
  void nothingIsAbortedAsHangingWhileAnAclMayHideItsCoordinator(String hidden)
      throws IOException, StartRefused {
    open(cluster, "orphan", "t", "x");
    restartWithoutTheCoordinatorsLog(
        Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found", "true"));
    Producer live = open(cluster, "live", "t", "a");
    String denial = " --user ANONYMOUS --deny --operation Describe " + hidden;
    run("acls add --user ANONYMOUS --operation Describe --transactional-id other").done();

    run("acls add" + denial).done();
    String refusal = run("transactions abort --topic t").refused();
    CommandResult found = run("transactions find-hanging");
    run("acls remove" + denial).done();
    run("transactions abort --topic t").done();
    live.commit().join();

    assertThat(refusal).contains("ACLs may hide");
    assertThat(found.code()).isZero();
    assertThat(found.err()).contains("ACLs may hide");
    assertThat(run(COMMITTED).done()).containsExactly("a");
  }

  @Test
  void markersAndAbortedRecordsAreNeitherCountedNorLeftAsLag() {
    broker
        .input("a\nb\nc\n", "produce", "t", "--transactional-id", "import", "--commit-at-eof")
        .done();
    open(cluster, "undone", "t", "x ".repeat(200).split(" ")).close();

    assertThat(run("consume t --isolation-level read_uncommitted --from -1").done())
        .containsExactly("x");
    assertThat(run(COMMITTED + " --from -2").done()).containsExactly("b", "c");
    assertThat(run(COMMITTED + " --group g").done()).containsExactly("a", "b", "c");
    assertThat(run("groups describe g").out()).contains("no lag");
    broker.close();
    broker = null;
    assertThat(CommandResult.of("", "log", "dump", folder.toString(), "t-0", "--records").out())
        .containsSubsequence("marker commit", "marker abort");
  }

  @Test
  void aLineThatCannotBeReadUndoesTheLinesBeforeIt() {
    CommandResult ran =
        broker.input(
            "{\"value\":\"x\"}\n{]\n",
            "produce",
            "t",
            "--json",
            "--as-value",
            "--transactional-id",
            "import",
            "--commit-at-eof");
    broker.input("a\n", "produce", "t").done();

    assertThat(ran.refused()).contains("nothing is committed");
    assertThat(run(COMMITTED).done()).containsExactly("a");
  }

  /// A producer with these records in an open transaction.
  public static Producer open(Cluster cluster, String id, String topic, String... values) {
    Producer producer = cluster.producer(Map.of("transactional.id", id));
    producer.begin().join();
    List.of(values).forEach(value -> producer.send(topic, value));
    producer.flush().join();
    return producer;
  }

  private void restartWithoutTheCoordinatorsLog(Map<String, String> settings)
      throws IOException, StartRefused {
    stop();
    String listed = CommandResult.of("", "log", "list", folder.toString(), "--json").out();
    for (Object log : (List<?>) JsonText.read(listed)) {
      if (log.toString().contains("__transaction_state")) {
        try (var files = Files.walk(folder.resolve((String) ((Map<?, ?>) log).get("log")))) {
          for (Path file : files.toList().reversed()) {
            Files.delete(file);
          }
        }
      }
    }
    broker = new Broker(folder, settings);
    cluster = Cluster.at(broker.address);
  }

  private CommandResult run(String command) {
    return broker.run((command + " -X retry.backoff.ms=5").split(" "));
  }
}
