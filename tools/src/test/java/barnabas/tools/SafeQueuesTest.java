package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.deletion.DeletionChecks;
import barnabas.application.ClientThread;
import barnabas.client.ClientSettings;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With default options, a queue neither loses nor repeats tasks, or the command refuses.
@Tag("slow")
class SafeQueuesTest extends OneBroker {
  @Test
  void aNewQueueBeginsWithTheExistingRecordsAndResendsOnlyToItself() {
    input("task\n", "produce tasks").done();
    run("queues set told --from latest --dead-letter-topic", "").done();

    assertThat(run("consume tasks --queue air-pay --reject --follow -n 1").done()).hasSize(1);
    assertThat(run("consume air-pay.dlq --follow -n 1").done()).containsExactly("task");
    run("consume tasks --group audit").done();

    assertThat(run("queues resend air-pay --all --execute").refused())
        .contains("the group audit would get the records of tasks twice", "--force");
    assertThat(run("consume tasks").done()).hasSize(1);
    run("queues resend air-pay --all --execute --force").done();
    assertThat(run("topics delete tasks").refused()).contains("the queue air-pay");
    assertThat(run("consume tasks --queue told").done()).isEmpty();
    assertThat(run("topics list").out()).doesNotContain("told.dlq");
  }

  @Test
  void theJavaClientsNewQueueBeginsWithTheExistingRecordsAndHasDeadLetters() {
    input("mail\n", "produce mails").done();

    try (var worker = cluster.queueConsumer(Map.of("group.id", "mailers"))) {
      worker.subscribe("mails");
      worker.poll(Duration.ofMinutes(1)).getFirst().reject().join();
    }

    assertThat(run("consume mailers.dlq --follow -n 1").done()).containsExactly("mail");
  }

  @Test
  void theRoundTripsBeforeADeletionDoNotGrowWithTheTopics() {
    var settings = Map.of("bootstrap.servers", broker.address);
    var calls = new AtomicInteger();
    try (var thread = new ClientThread()) {
      var counting =
          new ToolLoop.Tasks() {
            @Override
            public <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> task) {
              calls.incrementAndGet();
              return thread.ask(task);
            }
          };
      var admin =
          new BlockingAdmin(
              new ToolLoop(
                  thread.loop(),
                  thread.randomness(),
                  counting,
                  thread.connector(settings),
                  () -> {}),
              ClientSettings.of(settings));
      List<Integer> counts = new ArrayList<>();
      for (String topic : List.of("wide-1", "wide-2", "wide-3")) {
        run("topics create " + topic).done();
        run("groups reset wide --to-earliest --execute --topic " + topic).done();
        run("queues reset wide-queue --to-earliest --execute --topic " + topic).done();
        calls.set(0);

        assertThat(DeletionChecks.againstGroupDeletion(admin, "wide", "wide-queue")).isEmpty();

        counts.add(calls.get());
      }
      assertThat(counts).containsOnly(counts.getFirst());
    }
  }

  @Test
  void aTeamWithOnePrefixHasDeadLetters(@TempDir Path own) throws Exception {
    var settings =
        Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found", "true",
            "offsets.topic.num.partitions", "1");
    try (var secured = new Broker(own, settings)) {
      secured
          .run(
              "acls add --user ANONYMOUS --deny --operation describe-configs --topic air-in"
                  .split(" "))
          .done();
      for (String acl :
          List.of("ANONYMOUS --topic-prefix air-", "other --topic *", "other --cluster")) {
        secured.run(("acls add --operation all --user " + acl).split(" ")).done();
      }

      assertThat(secured.run("queues", "set", "air-pay").done()).contains("created air-pay.dlq");
      assertThat(secured.run("queues set air-x --dead-letter-topic dlq.air-x".split(" ")).refused())
          .contains("the dead-letter topic dlq.air-x");

      secured.input("task\n", "produce", "air-in").done();
      secured.run("consume air-in --queue air-pay --reject --follow -n 1".split(" ")).done();
      secured.run("consume air-pay.dlq --follow -n 1".split(" ")).done();
      assertThat(secured.run("queues resend air-pay --all --execute".split(" ")).refused())
          .contains("can't read the configs of air-in", "--force");
    }
  }

  @Test
  void theProgressOfAQueueOrAHoldIsDeletedOnlyByForce() {
    run("topics create waiting --config retention.holds=keeper").done();
    input("a\nb\nc\n", "produce waiting").done();
    run("consume waiting --queue waiters -n 1").done();
    run("consume waiting --group keeper -n 1").done();
    run("consume waiting --group passer -n 1").done();

    for (String command : List.of("queues delete waiters", "groups delete waiters")) {
      assertThat(run(command).refused()).contains("2 records of waiting", "--force");
    }
    for (String command :
        List.of(
            "groups delete passer keeper",
            "groups forget keeper --topic waiting",
            "topics alter waiting --config retention.holds=other")) {
      assertThat(run(command).refused()).contains("the hold keeper", "--force");
    }
    run("groups delete passer").done();
    run("consume waiting --queue waiters").done();
    run("queues delete waiters").done();
    run("consume waiting --group keeper").done();
    run("topics alter waiting --delete-config retention.holds").done();
  }

  @Test
  void aQueueReadsACompactedTopicOnlyIfTold() {
    run("topics create latest --config cleanup.policy=compact").done();
    run("topics create plain").done();
    input("a\n", "produce latest -k a").done();
    input("a\n", "produce plain -k a").done();

    assertThat(run("consume latest --queue lossy").refused()).contains("--allow-compacted");
    assertThat(run("queues reset lossy --topic latest --to-earliest --execute").refused())
        .contains("--allow-compacted");
    try (var worker = cluster.queueConsumer(Map.of("group.id", "lossy"))) {
      worker.subscribe("plain");
      worker.poll(Duration.ofMinutes(1)).getFirst().accept().join();
      worker.subscribe("plain", "latest");
      assertThatThrownBy(() -> worker.poll(Duration.ofMinutes(1)))
          .hasMessageContaining("allow.compacted.topics");
    }
    try (var worker =
        cluster.queueConsumer(Map.of("group.id", "willing", "allow.compacted.topics", "true"))) {
      worker.subscribe("latest");
      assertThat(worker.poll(Duration.ofMinutes(1))).hasSize(1);
    }
    assertThat(run("consume latest --queue lossy --allow-compacted").done()).containsExactly("a");
    run("consume latest --queue lossy").done();
    assertThat(run("topics alter plain --config cleanup.policy=compact").refused())
        .contains("the queue lossy", "--force");
  }

  @Test
  void aQueueThatReadsAbortedRecordsGetsItsLettersOnceAndInBatches() {
    run("queues set eager").done();
    run("configs set --group eager share.isolation.level=read_uncommitted").done();
    input("a\nb\nc\n" + new BigInteger(40_000, new Random(1)) + "\n", "produce eager").done();
    run("consume eager --queue eager --reject --follow -n 4").done();
    run("consume eager.dlq --follow -n 4").done();
    run("topics alter eager --config max.message.bytes=2000").done();

    assertThat(run("queues resend eager --all --execute").err()).contains("refused: 1 dead letter");

    assertThat(run("consume eager --from 4 --isolation-level read_uncommitted").done())
        .containsExactly("a", "b", "c");
    assertThat(run("consume eager --from 6").done()).containsExactly("c");
    assertThat(run("queues delete eager").refused()).contains("3 records of eager");
  }

  @Test
  void twoResendsAtOnceSendEachLetterOnce() {
    input("task\n".repeat(20), "produce twice").done();
    run("consume twice --queue twice --reject --follow -n 20").done();
    run("consume twice.dlq --follow -n 20").done();
    String resend = "queues resend twice --all --execute";

    Stream.generate(
            () -> CompletableFuture.supplyAsync(() -> run(resend), Thread::startVirtualThread))
        .limit(3)
        .toList()
        .forEach(CompletableFuture::join);
    run(resend).done();

    assertThat(run("consume twice").done()).hasSize(40);
  }
}
