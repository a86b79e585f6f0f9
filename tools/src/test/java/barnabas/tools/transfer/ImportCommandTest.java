package barnabas.tools.transfer;

import static barnabas.tools.CraftedLogs.batch;
import static barnabas.tools.CraftedLogs.inTransaction;
import static barnabas.tools.CraftedLogs.marker;
import static barnabas.tools.CraftedLogs.records;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.CraftedLogs;
import barnabas.tools.TwoClusters;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `import` between two real brokers. `workshop/trials/import_from_kafka.py` uses Apache Kafka.
@Tag("slow")
class ImportCommandTest extends TwoClusters {
  @Test
  void anImportKeepsOffsetsGroupsAndSettingsAndOpensTheTopicsAtItsEnd() {
    logs.create("gaps", 2, "compact");
    logs.append(
        "gaps",
        0,
        7,
        batch(6, 1, "a:old", "b:1"),
        inTransaction(20, 9, "c:aborted"),
        marker(21, 9, false, 1));
    logs.append("gaps", 1, 3_000_000_000L);
    produce("orders", "a:1\nb:2\n");
    addSettings("orders");

    CommandResult plan = copy("--dry-run");
    assertThat(plan.done()).contains("also the offsets of 2 groups", "nothing was changed");
    assertThat(plan.err()).contains("the SCRAM passwords of alice");
    assertThat(copy("--verify").out()).contains("orders: the topic is missing here");
    copy("--once").done();
    assertThat(target.input("x\n", "produce", "orders").err()).contains("being imported");
    produce("orders", "c:3\n");
    assertThat(copy("--verify").out()).contains("orders-0: offsets 2 to 2 are not copied yet");
    finish().done();

    assertThat(copy("--verify").done())
        .containsExactly("compared 4 records in 4 partitions, and 2 groups: 0 differences");
    assertSameRecords("orders");
    assertThat(records(target, "gaps", "%p %o %s")).containsExactly("0 7 1");
    assertSame("acls list", "quotas describe", "configs describe --group workers");
    assertThat(run(target, "configs describe --topic orders").out()).contains("2592000000");
    assertThat(run(target, "consume orders -g readers").done()).containsExactly("2", "3");
    assertThat(run(target, "consume orders --queue workers -n 2").done()).containsExactly("2", "3");
    target.input("x\n", "produce", "gaps", "-p", "1", "--key", "k").done();
    assertThat(records(target, "gaps", "%o")).contains("3000000000");
    assertThat(copy("--once").err()).contains("such topics exist here");
  }

  @Test
  void finishRefusesWhileTheSourceIsWrittenToOrHasAnOpenTransaction() {
    logs.create("orders", 1, "delete");
    logs.append("orders", 0, 0, inTransaction(0, 9, "a:1"));
    copy("--once").done();

    assertThat(finish().refused()).contains("open transactions, in orders-0");
    logs.append("orders", 0, 0, marker(1, 9, true, 1));
    var finishing =
        CompletableFuture.supplyAsync(
            () -> run(target, "import finish --quiet-time 1s --from " + source.address));
    for (long offset = 2; !finishing.isDone(); offset++) {
      logs.append("orders", 0, 0, batch(offset, 1, "a:2"));
    }
    assertThat(finishing.join().refused()).contains("still written to, in orders-0");

    finish().done();
    assertSameRecords("orders");
  }

  @Test
  void finishLeavesOutNoTopicUnlessItWasImportedBefore() {
    Stream.of("early", "orders", "taken").forEach(topic -> produce(topic, "a:1\n"));
    target.input("other\n", "produce", "taken").done();
    copy("--once --topics early").done();

    assertThat(run(target, "doctor").out()).containsPattern("imports +warning .*: early");
    assertThat(finish().refused()).contains("no import has begun orders");
    copy("finish --quiet-time 0s --topics early").done();
    copy("--once").done();
    assertThat(finish().refused()).contains("the topics taken exist here");
    copy("finish --quiet-time 0s --exclude taken").done();
  }

  @Test
  void aGroupThatHasMovedKeepsItsOffsets() {
    produce("orders", "a:1\nb:2\n");
    run(source, "groups reset readers --topic orders --to-offset 1 --execute").done();
    copy("--once").done();
    assertThat(run(target, "consume orders -g readers").done()).containsExactly("2");

    assertThat(copy("--verify").out()).contains("offset 1 at the source, 2 here");
    assertThat(finish().err()).contains("the groups readers have other offsets here");
    copy("finish --quiet-time 0s --keep-offsets readers").done();

    assertThat(run(target, "consume orders -g readers").done()).isEmpty();
  }

  @Test
  void topicsThatTheUserCannotSeeAreNotLeftOutSilently() throws Exception {
    try (Broker hiding = withHiddenTopic()) {
      String command = "import --once --from " + hiding.address;

      assertThat(run(target, command).refused()).contains("may not read secret");
      assertThat(run(hiding, "backup " + folder.resolve("backups")).refused())
          .contains("may not read secret");
      run(target, command + " --exclude secret").done();
    }
  }

  @Test
  void aRecreatedSourceIsNotAppendedToItsCopy() {
    produce("orders", "a:1\n");
    copy("--once").done();
    run(source, "topics delete orders").done();
    produce("orders", "b:2\nc:3\n");

    assertThat(copy("--once").err()).contains("the source has recreated them");
    assertThat(finish().refused()).contains("recreated");
    assertThat(records(target, "orders", "%s")).containsExactly("1");
  }

  @Test
  void verifyAllowsForCompactionAndFindsOtherDifferences() {
    try (var copies = new CraftedLogs(target)) {
      for (String topic : List.of("compacted", "deleted", "missing", "changed")) {
        logs.create(topic, 1, "compact");
        copies.create(topic, 1, "compact");
      }
      logs.append("compacted", 0, 0, batch(1, 2, "a:2"), batch(4, 5, "z:1"));
      copies.append("compacted", 0, 0, batch(0, 1, "a:1", "a:2", "b:1", "b", "z:1"));
      logs.append("deleted", 0, 0, batch(2, 3, "z:1"));
      copies.append("deleted", 0, 0, batch(0, 1, "a:1"), batch(2, 3, "z:1"));
      logs.append("missing", 0, 0, batch(0, 1, "a:1", "z:1"));
      copies.append("missing", 0, 0, batch(1, 2, "z:1"));
      logs.append("changed", 0, 0, batch(0, 1, "a:1"));
      copies.append("changed", 0, 0, batch(0, 2, "a:1"));
      List.of("compacted", "deleted", "missing", "changed").forEach(copies::finish);
    }

    CommandResult result = copy("--verify");

    assertThat(result.code()).isOne();
    assertThat(result.out().lines())
        .containsExactly(
            "changed-0: the records at offset 0 differ",
            "deleted-0: the key of offset 0 is deleted at the source",
            "missing-0: offset 0 is missing here",
            "compared 4 records in 4 partitions, and 0 groups: 3 differences");
  }

  @Test
  void mistakesAreNamed() {
    assertThat(run(target, "import").misused()).contains("--from");
    assertThat(run(target, "import --from " + target.address).misused()).contains("-b");
    assertThat(copy("--topics nothing*").refused()).contains("the source has no topic nothing*");
    assertThat(finish().refused()).contains("no topic is being imported");
  }

  private CommandResult copy(String options) {
    return run(target, "import " + options + " --from " + source.address);
  }

  private CommandResult finish() {
    return copy("finish --quiet-time 0s");
  }
}
