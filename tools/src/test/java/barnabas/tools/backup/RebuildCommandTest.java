package barnabas.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.CommittedOffset;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.copy.rebuild.RemoteTopics;
import barnabas.copy.rebuild.StoredCluster;
import barnabas.metadata.image.TierConfigs;
import barnabas.tools.CommandResult;
import barnabas.wire.DescribeProducersResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RebuildCommandTest extends TieredClusters {
  private static final String AUTHORIZER = "authorizer.class.name";
  private static final String STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  private static final String OPEN = "allow.everyone.if.no.acl.found";
  private static final String REGISTRY = "schema.registry.listener";
  private static final String PASSWORDS = "remote.log.state.passwords.enable";

  @Test
  void theStoreGetsNoPasswordsUnlessThatIsAskedFor() throws Exception {
    TestCluster old = start("old", 1, AUTHORIZER, STANDARD, OPEN, "true");
    old.run("users add alice --generate").done();
    old.run("acls add --user alice --operation read --topic other").done();
    old.run("topics create last").done();
    old.await("the state", () -> plan().contains("last"));

    assertThat(rebuild(old, "").out()).contains(" 0 users", "User:alice", PASSWORDS);
  }

  @Test
  void aLostClusterReturnsWithItsStateAlsoAfterAnInterruption() throws Exception {
    TestCluster old = start("old", 2, AUTHORIZER, STANDARD, OPEN, "true", PASSWORDS, "true");
    fill(old);
    old.await("the state", () -> plan().contains("\"loweredTo\":3") && plan().contains("\"last\""));
    old.close();
    TestCluster copy = start("new", 1, AUTHORIZER, STANDARD, OPEN, "true", "log.retention.ms", "1");
    assertThat(rebuild(copy, "").out())
        .contains(
            "were not tiered: last, plain",
            "Connect, SQL and Iceberg tables: barnabas-connect-configs",
            "nothing was changed");
    assertThat(copy.endpoint().describe().topics()).isEmpty();

    copy.run("acls add --user ANONYMOUS --deny --operation read --group readers").done();
    assertThat(rebuild(copy, " --execute").err()).contains("the topics stay closed");
    assertThat(copy.input("early", "produce jobs").code()).isOne();
    copy.run("acls remove --user ANONYMOUS --deny --operation read --group readers").done();
    rebuild(copy, " --execute").done();

    assertThat(copy.records("jobs")).containsExactly("b:2", "c:3");

    assertThat(copy.run("consume jobs --queue q --follow -n 1").done()).containsExactly("3");
    assertThat(copy.run("topics list").out())
        .contains("plain")
        .doesNotContain("deleted", "connect");
    assertThat(copy.run("acls list").out()).contains("User:alice");
    assertThat(copy.run("users list").out()).contains("alice");
    assertThat(copy.run("quotas describe").out()).contains("producer_byte_rate");
    copy.produce("jobs", "e:5");
    assertThat(copy.run("consume jobs --group readers").done()).containsExactly("5");
    assertThat(rebuild(copy, " --from old --execute").out()).contains("already finished");
    assertThat(copy.run("consume jobs --group readers").done()).isEmpty();
  }

  @Test
  void aCopyDeletesOldObjectsOnlyAfterItHasTakenThemOver() throws Exception {
    TestCluster old = start("old", 1);
    Stream.of("kept", "early", "late", "deleted", "dropped")
        .forEach(topic -> upload(old, topic, "a:1"));
    old.await("the state", () -> plan().contains("dropped"));
    List<Path> original = objects("old", ".data");
    TestCluster copy = start("new", 2);
    rebuild(copy, " --execute").done();

    expire(copy, "early");
    copy.run("topics delete deleted").done();
    copy.await("the sweeps", () -> objects("new", ".manifest").size() == 4);
    assertThat(objects("old", ".data")).hasSize(5).isEqualTo(original);

    old.produce("kept", "b:lost");
    awaitUpload(old, "kept", 2);
    old.close();
    String takeOver = "cluster take-over " + store() + " --execute";
    copy.await("the refusal", () -> copy.run(takeOver).err().contains("kept-0 since the rebuild"));
    assertThat(copy.run(takeOver + " --force").done()).anyMatch(line -> line.contains("stays"));
    assertThat(objects("old", ".data")).hasSize(4);
    assertThat(objects("old", ".last")).isEmpty();
    copy.run(takeOver).done();
    expire(copy, "late");
    copy.run("topics delete dropped").done();
    copy.await(
        "the deletions", () -> objects("old", ".data").size() == 2 && !plan().contains("dropped"));

    copy.produce("kept", "c:2");
    awaitUpload(copy, "kept", 2);
    copy.close();
    TestCluster third = start("third", 1);
    rebuild(third, " --execute").done();
    assertThat(third.records("kept")).containsExactly("a:1", "c:2");
    assertThat(third.endpoint().describe().topic("kept").partitions().getFirst().leaderEpoch())
        .isGreaterThanOrEqualTo(2_000_000);
  }

  @Test
  void damagedMetadataIsNamed() throws Exception {
    TestCluster old = start("old", 1);
    old.await("its state", () -> !objects("old", ".last").isEmpty());
    old.close();
    for (Path copy : objects("old", ".last")) {
      Files.writeString(copy, "damage");
    }

    TestCluster other = start("other", 1);
    assertThat(rebuild(other, "").refused()).contains(".last is damaged");

    other.run("topics create unrelated").done();
    other.await(
        "its state", () -> rebuild(other, " --from other --json").out().contains("unrelated"));
    assertThat(rebuild(other, "").refused()).contains(".last is damaged", "only other/", "--from");
  }

  @Test
  void manifestsThatAreNewerThanTheStateCountAndDamageIsRefused() throws Exception {
    TestCluster old = start("old", 1, REGISTRY, "127.0.0.1:0");
    upload(old, "damaged", "a:1");
    Path manifest = objects("old", ".manifest").getFirst();
    upload(old, "recreated", "a:deleted");
    old.run("topics create typed" + TIERED).done();
    old.input(
            "17",
            "produce typed --value-schema "
                + Files.writeString(folder.resolve("int.avsc"), "\"int\""))
        .done();
    awaitUpload(old, "typed", 1);
    old.run("topics create last").done();
    old.await("the state", () -> plan().contains("\"last\"") && plan().contains("\"schemas\""));
    old.close();
    TestCluster later =
        start(
            "old", 1, "remote.log.state.interval.ms", "0", "log.segment.delete.delay.ms", "600000");
    later.run("topics delete recreated").done();
    upload(later, "recreated", "a:new");
    later.close();
    Files.writeString(manifest, "damage");

    TestCluster twin = start("twin", 1, "cluster.id", "old");
    twin.await(
        "its state",
        () -> objects("old", ".last").stream().map(Path::getParent).distinct().count() == 3);
    assertThat(rebuild(twin, " --execute --skip-damaged").refused()).contains("another cluster.id");
    TestCluster copy = start("new", 1, REGISTRY, "127.0.0.1:0");
    CommandResult refused = rebuild(copy, " --execute");
    assertThat(refused.refused()).contains("--skip-damaged");
    assertThat(refused.out()).contains("damaged: damaged-0");
    copy.run("topics create own").done();
    assertThat(rebuild(copy, " --from old --execute --skip-damaged").refused())
        .contains("must be empty");
    copy.run("topics delete own").done();
    rebuild(copy, " --from old --execute --skip-damaged").done();

    assertThat(copy.records("recreated")).containsExactly("a:new");
    assertThat(copy.run("consume typed --decode").done()).containsExactly("17");
    copy.produce("damaged", "b:2");
    assertThat(copy.run("consume damaged --format %o").done()).containsExactly("1");
    var partition = new TopicPartition("damaged", 0);
    SortedMap<TopicPartition, List<DescribeProducersResponse.ProducerState>> producers =
        copy.endpoint().ask((one, reply) -> one.describeProducers(List.of(partition), reply));
    assertThat(producers.get(partition).getFirst().producerId()).isGreaterThan(1_000_000_000);
  }

  @Test
  void aCopyKeepsAbortsAndCompactsWithoutChangingTheOriginal() throws Exception {
    TestCluster old = start("old", 1);
    old.run(
            "topics create table --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0"
                + TIERED)
        .done();
    old.produce("table", "a:old", "b:kept");
    try (var client = old.client();
        var producer = client.producer(Map.of("transactional.id", "writer"))) {
      producer.initTransactions().join();
      producer.begin().join();
      producer
          .send(
              ProducerRecord.of(
                  "table",
                  StandardCharsets.UTF_8.encode("b"),
                  StandardCharsets.UTF_8.encode("aborted")))
          .join();
      producer.abort().join();
    }
    old.await("the upload", () -> plan().contains("\"end\":4"));
    old.close();
    List<Path> original = objects("old", "");
    TestCluster copy = start("new", 1);
    rebuild(copy, " --from old --execute").done();
    assertThat(copy.records("table")).containsExactly("a:old", "b:kept");

    copy.produce("table", "a:new");
    copy.await("compaction", () -> copy.records("table").equals(List.of("b:kept", "a:new")));
    copy.await("the sweep", () -> objects("new", ".manifest").size() == 1);

    assertThat(objects("old", "")).isEqualTo(original);
  }

  @Test
  void storedStateOfFormat1IsRead() {
    CommandResult plan =
        CommandResult.of("", "cluster", "rebuild", "src/test/resources/cluster-state-1");

    assertThat(plan.out())
        .contains("2 topics, 1 group", "1 quota")
        .containsPattern("readers +typed +0 +1 +0")
        .doesNotContain("damaged", "all schemas");
  }

  @Test
  void aTakeOverWaitsForTheCopiesOfOffsetsAndSchemas() throws Exception {
    TestCluster old = start("old", 1, REGISTRY, "127.0.0.1:0");
    upload(old, "t", "a:1");
    old.run("schemas register s " + Files.writeString(folder.resolve("int.avsc"), "\"int\""))
        .done();
    for (int i = 0; i < 101; i++) {
      String group = "readers" + i;
      old.endpoint()
          .<String>ask(
              (one, reply) ->
                  one.groups()
                      .commit(
                          group, Map.of(new TopicPartition("t", 0), CommittedOffset.of(1)), reply));
    }
    old.await(
        "the state",
        () -> rebuild(old, "").out().contains("101 groups") && plan().contains("\"schemas\""));
    old.close();
    TestCluster copy = start("new", 1);
    copy.await("its state", () -> !objects("new", ".last").isEmpty());
    Path metadata = objects("new", ".last").getFirst().getParent();
    Path groups = Files.createFile(metadata.resolveSibling("groups-0"));
    Path schemas = Files.createFile(metadata.resolveSibling("schemas"));
    rebuild(copy, " --execute").done();
    String takeOver = "cluster take-over " + store() + " --execute --force";

    copy.await("the refusal", () -> copy.run(takeOver).refused().contains("group readers"));
    copy.await("the warning", () -> copy.run("doctor").out().contains("state can't be copied"));
    Files.delete(groups);
    copy.await("the refusal", () -> copy.run(takeOver).refused().contains("its schemas"));
    Files.delete(schemas);
    copy.await("the take-over", () -> copy.run(takeOver).code() == 0);

    assertThat(rebuild(copy, "").out()).contains("cluster new", "101 groups");
  }

  @Test
  void limitsAboveALoweredDefaultAreRebuiltAndRestored() throws Exception {
    TestCluster old = start("old", 1);
    old.run(
            "topics create t --config remote.storage.enable=true --config local.retention.ms=9000000 --config remote.copy.lag.ms=8000000")
        .done();
    old.restart(() -> old.set("log.retention.ms", "7000000"));
    old.run("topics create last").done();
    old.await("the state", () -> plan().contains("\"last\""));
    old.run("backup " + folder.resolve("backup")).done();
    TestCluster copy = start("new", 1);

    rebuild(copy, " --execute").done();
    copy.run("restore --topics t --prefix r " + folder.resolve("backup")).done();

    for (String topic : List.of("t", "rt")) {
      assertThat(copy.run("topics describe " + topic).out())
          .containsPattern("remote.copy.lag.ms +7000000");
    }
  }

  @Test
  void aNewlyTieredTopicIsFoundAlthoughTheStateHasALaterTime() throws Exception {
    TestCluster old = start("old", 1);
    old.produce("early", "a:1");
    old.await("the state", () -> plan().contains("early"));
    try (var store = RepositoryOptions.store(store().toString())) {
      StoredCluster before = StoredCluster.choose(store, null, _ -> {});
      old.run("topics alter early" + TIERED).done();
      awaitUpload(old, "early", 1);

      var skewed =
          new StoredCluster(
              "old",
              before.origin(),
              before.metadata().withTimeMs(before.metadata().timeMs() + 3_600_000),
              before.image());

      assertThat(
              new RemoteTopics(store, skewed)
                  .find(_ -> {}, _ -> {})
                  .get("early")
                  .logs()
                  .getFirst()
                  .endOffset())
          .isOne();
    }
  }

  @Test
  void aBrokerWithAnotherStoreUploadsNothingUntilTheStoreIsMoved() throws Exception {
    Path other = folder.resolve("other");
    TestCluster cluster = start("old", 1, TierConfigs.URL, other.toString());
    cluster.run("topics create t" + TIERED).done();
    cluster.await("the state", () -> Files.exists(other.resolve("old")));
    cluster.restart(() -> cluster.set(TierConfigs.URL, store().toString()));
    cluster.produce("t", "a:1");
    awaitUpload(cluster, "t", 1);

    cluster.restart(() -> cluster.set(TierConfigs.URL, other.toString()));
    cluster.produce("t", "b:2");

    cluster.await(
        "the warning", () -> cluster.run("cluster").out().contains("state can't be copied"));
    assertThat(cluster.run("doctor").out())
        .contains("has another store.id", Files.readString(store().resolve("store.id")).strip());
    assertThat(walk(other.toFile())).noneMatch(each -> each.toString().endsWith(".data"));
    cluster.restart(
        () ->
            cluster.set(TierConfigs.URL, Files.move(store(), folder.resolve("moved")).toString()));
    awaitUpload(cluster, "t", 2);
    assertThat(cluster.records("t")).containsExactly("a:1", "b:2");
  }

  @Test
  void aDeadLetterDoesNotTakeTheRecordThatHasReusedItsOffset() throws Exception {
    TestCluster old = start("old", 1);
    old.produce("jobs", "a:lost");
    old.run("queues set q --from earliest --dead-letters").done();
    old.run("configs set --group q errors.deadletterqueue.copy.record.enable=false").done();
    old.run("topics alter q.dlq" + TIERED).done();
    old.run("consume jobs --queue q --follow -n 1 --reject").done();
    awaitUpload(old, "q.dlq", 1);
    old.run("topics create last").done();
    old.await("the state", () -> plan().contains("\"last\""));
    old.close();
    TestCluster copy = start("new", 1);
    rebuild(copy, " --execute").done();
    copy.produce("jobs", "b:other");

    CommandResult resent = copy.run("queues resend q --topic jobs --execute");

    assertThat(resent.err()).contains("1 dead letter could not be sent");
    assertThat(copy.records("jobs")).containsExactly("b:other");
  }

  private void fill(TestCluster old) throws IOException {
    upload(old, "deleted", "a:1");
    old.run("topics delete deleted").done();
    upload(old, "barnabas-connect-configs", "a:1");
    old.produce("plain", "a:1");

    upload(old, "jobs", "a:1", "b:2", "c:3");
    old.run("queues set q --from earliest").done();
    old.run("consume jobs --queue q --follow -n 2").done();
    old.run(
            "topics alter jobs --config local.retention.bytes=-2 --config remote.log.copy.disable=true")
        .done();
    old.produce("jobs", "d:lost");
    old.run("topics trim jobs --partition 0 --to-offset 1 --execute").done();
    old.run("groups reset readers --topic jobs --to-offset 4 --execute").done();
    old.run("users add alice --generate").done();
    old.run("acls add --user alice --operation read --topic other").done();
    old.run("quotas set --client reports producer_byte_rate=1000").done();
    old.run("topics create last").done();
  }
}
