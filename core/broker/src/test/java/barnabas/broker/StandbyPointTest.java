package barnabas.broker;

import static barnabas.broker.OneNode.batch;
import static barnabas.broker.OneNode.produce;
import static barnabas.broker.StandbyRoles.error;
import static barnabas.broker.standby.HistoryMarks.Result.DIFFERENT;
import static barnabas.broker.standby.HistoryMarks.Result.EQUAL;
import static barnabas.broker.standby.HistoryMarks.Result.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.Interception;
import barnabas.broker.standby.HistoryMarks;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.CreateAcls;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.ScramCredentialSet;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.AlterUserScramCredentialsRequest;
import barnabas.wire.ApiKey;
import barnabas.wire.CreateTopicsRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetForLeaderEpochRequest;
import barnabas.wire.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import barnabas.wire.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import barnabas.wire.OffsetForLeaderEpochResponse;
import barnabas.wire.PrepareBackupRequest;
import barnabas.wire.PrepareBackupResponse;
import barnabas.wire.TakeStandbyPointRequest;
import barnabas.wire.TakeStandbyPointResponse;
import barnabas.wire.TakeStandbyPointResponse.PointDefault;
import barnabas.wire.TakeStandbyPointResponse.PointPartition;
import barnabas.wire.TakeStandbyPointResponse.PointTopic;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The settings and marks of TakeStandbyPoint version 1.
class StandbyPointTest {
  private static final TakeStandbyPointRequest PLAIN = TakeStandbyPointRequest.DEFAULT;
  private static final ConfigResource FLIGHTS = ConfigResource.topic("flights");

  private final SimWorld world = new SimWorld(1, SimTuning.CALM);

  @Test
  void theSettingsAreSentUntilTheClientHasTheirHash() {
    var node = new OneNode(world, Interception.NONE, Map.of("log.retention.hours", "2"));
    node.createTopic("flights", 1, "retention.ms", "5000000");
    node.submit(new CreateAcls(List.of(GuardedNode.acl("READ TOPIC"))));
    node.submit(
        Requests.setConfig(ConfigResource.group("g"), "share.isolation.level", "read_committed"));
    node.submit(Requests.setConfig(ConfigResource.ALL_BROKERS, "message.max.bytes", "70000"));
    node.submit(Requests.setConfig(ConfigResource.ALL_BROKERS, "plugin.secret", "hidden"));
    node.submit(Requests.setConfig(ConfigResource.broker(1), "log.segment.bytes", "7000000"));

    var first = take(node.caller(), PLAIN);
    var second = take(node.caller(), PLAIN.withSettingsHash(first.settingsHash()));
    node.configure("flights", "retention.ms", "-1");
    var third = take(node.caller(), PLAIN.withSettingsHash(first.settingsHash()));

    assertThat(EventCodec.decode(first.settings()))
        .containsExactlyInAnyOrder(
            ImageEvents.acl(GuardedNode.acl("READ TOPIC"), false),
            ImageEvents.config(FLIGHTS, "retention.ms", "5000000"),
            ImageEvents.config(
                ConfigResource.group("g"), "share.isolation.level", "read_committed"),
            ImageEvents.config(ConfigResource.ALL_BROKERS, "message.max.bytes", "70000"));
    assertThat(first.topicDefaults())
        .contains(
            new PointDefault("retention.ms", "7200000"),
            new PointDefault("segment.bytes", "7000000"),
            new PointDefault("min.insync.replicas", "1"));
    assertThat(second.settings()).isNull();
    assertThat(second.settingsHash()).isEqualTo(first.settingsHash());
    assertThat(EventCodec.decode(third.settings()))
        .contains(ImageEvents.config(FLIGHTS, "retention.ms", "-1"));
  }

  @Test
  void credentialsNeedAlterOnTheClusterAndAreSentOnlyOnRequest() {
    var guarded = new GuardedNode();
    var user =
        new AlterUserScramCredentialsRequest.ScramCredentialUpsertion(
            "alice", (byte) 1, 4096, ByteBuffer.allocate(16), ByteBuffer.allocate(32));
    assertThat(
            error(
                guarded.caller,
                AlterUserScramCredentialsRequest.DEFAULT.withUpsertions(List.of(user))))
        .isEqualTo(ErrorCode.NONE);

    var with = take(guarded.caller, PLAIN.withWithUsers(true));
    var without = take(guarded.caller, PLAIN);
    guarded.grant("CLUSTER_ACTION CLUSTER", "DESCRIBE CLUSTER", "DESCRIBE_CONFIGS CLUSTER");

    assertThat(EventCodec.decode(with.settings()))
        .filteredOn(ScramCredentialSet.class::isInstance)
        .hasSize(1);
    assertThat(EventCodec.decode(without.settings()))
        .noneMatch(ScramCredentialSet.class::isInstance);
    assertThat(error(guarded.caller, PLAIN.withWithUsers(true)))
        .isEqualTo(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  }

  @Test
  void onlyAResponseWithCredentialsIsAudited() {
    var guarded = new GuardedNode();
    var topic = CreateTopicsRequest.CreatableTopic.DEFAULT;
    // As many entries as the audit log takes from a client, so that it counts the further ones.
    guarded.call(
        CreateTopicsRequest.DEFAULT.withTopics(
            IntStream.range(0, 10_000).mapToObj(i -> topic.withName("t" + i)).toList()));

    long hash = take(guarded.caller, PLAIN.withWithUsers(true)).settingsHash();
    take(guarded.caller, PLAIN.withWithUsers(true).withSettingsHash(hash));
    take(guarded.caller, PLAIN);
    guarded.node.world.runFor(11_000);

    assertThat(guarded.node.machine.meter().value("audit_lines_omitted")).isOne();
  }

  @Test
  void largeSettingsArriveWhole() {
    var node = new OneNode(world);
    node.submit(
        new CreateAcls(
            IntStream.range(0, 2_500).mapToObj(i -> GuardedNode.acl("READ TOPIC t" + i)).toList()));

    assertThat(EventCodec.decode(take(node.caller(), PLAIN).settings())).hasSize(2_500);
  }

  @Test
  void askingOnlyForTheSettingsChangesNothing() {
    var node = new OneNode(world);
    node.createTopic("flights", 2);
    ClusterImage before = node.image();

    var point = take(node.caller(), PLAIN.withSettingsOnly(true));

    assertThat(node.image()).isEqualTo(before);
    assertThat(point.mark()).isEmpty();
    assertThat(point.obstacle()).isEmpty();
    assertThat(point.settings()).isNotNull();
    assertThat(point.topics().getFirst().partitions())
        .containsExactly(PointPartition.DEFAULT, PointPartition.DEFAULT);
  }

  @Test
  void version1NeedsNoLevel() {
    var node = new OneNode(world, Interception.NONE, Map.of(Features.LEVEL_MAX_KEY, "6"));

    var point = take(node.caller(), PLAIN);

    assertThat(point.state()).isEqualTo(StandbyState.NONE.text());
    assertThat(check(node.caller(), point.mark())).isEqualTo(EQUAL);
    assertThat(error(node.caller(), PLAIN, 0)).isNotEqualTo(ErrorCode.NONE);
  }

  @Test
  void aMarkCausesNoFurtherMarkAndReconfiguresNothing() {
    var node = new OneNode(world);
    node.createTopic("flights", 1);
    var first = take(node.caller(), PLAIN);
    List<ConfigResource> reconfigured = new ArrayList<>();
    node.node.shards().getFirst().onChange(delta -> reconfigured.addAll(delta.changedConfigs()));

    for (int change = 0; change < 5; change++) {
      node.createTopic("t" + change, 1);
      take(node.caller(), PLAIN);
      var next = take(node.caller(), PLAIN);
      world.runFor(10_000);

      assertThat(take(node.caller(), PLAIN).metadataIndex()).isEqualTo(next.metadataIndex());
      assertThat(next.settingsHash()).isEqualTo(first.settingsHash());
      assertThat(flights(next).configsHash()).isEqualTo(flights(first).configsHash());
    }

    assertThat(reconfigured).isEmpty();
    assertThat(HistoryMarks.of(node.image()).elements()).hasSizeLessThanOrEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClusterThatIsPutBackLacksTheLaterMarks(boolean isSnapshotOfStoppedNode) {
    var node = new OneNode(world);
    String earlier = take(node.caller(), PLAIN).mark();
    if (isSnapshotOfStoppedNode) {
      node.stop();
    }
    SimMedium.Image snapshot = node.machine.medium("data").image();
    if (isSnapshotOfStoppedNode) {
      node.start();
    }
    node.createTopic("flights", 1);
    String later = take(node.caller(), PLAIN).mark();

    node.machine.kill();
    node.machine.medium("data").become(snapshot);
    node.start();
    for (int change = 0; change < 10; change++) {
      node.createTopic("t" + change, 1);
      assertThat(check(node.caller(), later)).isEqualTo(DIFFERENT);
    }

    assertThat(check(node.caller(), earlier)).isEqualTo(EQUAL);
    assertThat(check(node.caller(), "")).isEqualTo(UNKNOWN);
  }

  @Test
  void marksOutlastConcurrentPointsFailOversAndRestarts() {
    var nodes = new Nodes(world, 3);
    List<String> marks = new ArrayList<>();

    for (int round = 0; round < 6; round++) {
      nodes.createTopic("t" + round, 1);
      List<Caller> callers = List.of(nodes.caller(1), nodes.caller(2), nodes.caller(3));
      callers.forEach(each -> each.send(PLAIN, 1));
      for (Caller each : callers) {
        marks.add(((TakeStandbyPointResponse) each.await(ApiKey.TAKE_STANDBY_POINT, 1, 1)).mark());
      }
      int controller = nodes.controller();
      if (round % 2 == 0) {
        nodes.kill(controller);
      } else {
        nodes.stop(controller);
      }
      nodes.start(controller);
      world.runFor(10_000);
    }

    assertThat(marks).allMatch(mark -> check(nodes.caller(1), mark) == EQUAL);
  }

  @Test
  void aMarkThatWasDroppedIsUnknownAndThoseOfRelease05Stay() {
    var node = new OneNode(world);
    String oldest = take(node.caller(), PLAIN).mark();
    var old = new Uuid(1, 2);
    appendMarks(node, old.toString());
    long index = take(node.caller(), PLAIN).metadataIndex();
    appendMarks(
        node,
        IntStream.range(0, 300)
            .mapToObj(id -> new HistoryMarks.Mark(id, index + 1).text())
            .collect(Collectors.joining(",")));
    node.stop();
    node.start();

    String newest = take(node.caller(), PLAIN).mark();

    assertThat(HistoryMarks.of(node.image()).elements()).hasSize(258);
    assertThat(check(node.caller(), oldest)).isEqualTo(UNKNOWN);
    assertThat(check(node.caller(), newest)).isEqualTo(EQUAL);
    assertThat(check(node.caller(), new HistoryMarks.Mark(-1, index + 2).text()))
        .isEqualTo(DIFFERENT);
    assertThat(check(node.caller(), old.toString())).isEqualTo(EQUAL);
    assertThat(check(node.caller(), new Uuid(3, 4).toString())).isEqualTo(DIFFERENT);
  }

  @Test
  void theBackupCommandOfRelease05IsRefused() {
    var node = new OneNode(world);
    var request = PrepareBackupRequest.DEFAULT.withNextMark(new Uuid(1, 2));

    var response = node.caller().call(request, PrepareBackupResponse.class);

    assertThat(response.errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
    assertThat(HistoryMarks.of(node.image()).elements()).isEmpty();
  }

  @Test
  void aTopicHasReplicasOnStoppedBrokersAndThePointCountsThem() {
    var nodes = new Nodes(world, 3);
    nodes.stop(3);
    world.runFor(10_000);

    ErrorCode created = error(nodes.caller(1), Requests.createTopic("flights", 3, 3));
    world.runFor(1_000);
    var point = take(nodes.caller(1), PLAIN);

    assertThat(created).isEqualTo(ErrorCode.NONE);
    assertThat(IntStream.range(0, 3).mapToObj(index -> nodes.produce("flights", index, "a")))
        .containsOnly(ErrorCode.NONE);
    assertThat(point.brokerCount()).isEqualTo(3);
    assertThat(flights(point).replicationFactor()).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, 1",
    "true, false, 1",
    "false, true, 1",
    "false, false, 1",
    "true, true, 9000",
    "false, true, 9000"
  })
  void eachRestartEndsTheLeaderEpochWhereTheLogEnded(
      boolean isClean, boolean unloads, int valueBytes) {
    var node =
        new OneNode(
            world,
            Interception.NONE,
            unloads
                ? Map.of("log.unload.idle.ms", "1000", "log.unload.replicas.threshold", "0")
                : Map.of());
    node.createTopic("flights", 1);
    List<PointPartition> points = new ArrayList<>();

    for (int records : new int[] {0, 2, 0, 0, 1, 1}) {
      for (int i = 0; i < records; i++) {
        assertThat(error(node.caller(), produce("flights", 0, batch("v".repeat(valueBytes))), 12))
            .isEqualTo(ErrorCode.NONE);
      }
      world.runFor(60_000);
      points.add(flights(take(node.caller(), PLAIN)).partitions().getFirst());
      if (isClean) {
        node.stop();
      } else {
        node.machine.kill();
      }
      node.start();

      assertThat(points)
          .allMatch(each -> epochEnd(node.caller(), each.leaderEpoch()) == each.endOffset());
    }

    assertThat(points).extracting(PointPartition::leaderEpoch).isSorted().doesNotHaveDuplicates();
    assertThat(points)
        .extracting(PointPartition::endOffset)
        .containsExactly(0L, 2L, 2L, 2L, 3L, 4L);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 1", "true, 3", "false, 3"})
  void aLeadersRestartInAClusterEndsItsEpoch(boolean isClean, int replicas) {
    var nodes = new Nodes(world, 3);
    nodes.submit(Requests.assignTopic("flights", 1, List.of(1, 2, 3).subList(0, replicas)));
    world.runFor(1_000);
    nodes.produce("flights", 0, "a", "b");
    int epoch = nodes.state("flights", 0).leaderEpoch();

    if (isClean) {
      nodes.stop(1);
    } else {
      nodes.kill(1);
    }
    nodes.start(1);
    world.runFor(20_000);
    assertThat(nodes.produce("flights", 0, "c")).isEqualTo(ErrorCode.NONE);

    assertThat(nodes.state("flights", 0).leaderEpoch()).isGreaterThan(epoch);
    assertThat(epochEnd(nodes.caller(nodes.state("flights", 0).leader()), epoch)).isEqualTo(2);
  }

  private static long epochEnd(Caller caller, int epoch) {
    var asked =
        new OffsetForLeaderTopic(
            "flights", List.of(OffsetForLeaderPartition.DEFAULT.withLeaderEpoch(epoch)));
    var request = OffsetForLeaderEpochRequest.DEFAULT.withReplicaId(-1).withTopics(List.of(asked));
    return caller
        .call(request, OffsetForLeaderEpochResponse.class)
        .topics()
        .getFirst()
        .partitions()
        .getFirst()
        .endOffset();
  }

  private static PointTopic flights(TakeStandbyPointResponse point) {
    return point.topics().stream()
        .filter(each -> each.name().equals("flights"))
        .findFirst()
        .orElseThrow();
  }

  private static HistoryMarks.Result check(Caller caller, String mark) {
    return HistoryMarks.Result.values()[take(caller, PLAIN.withMark(mark)).markResult()];
  }

  private static TakeStandbyPointResponse take(Caller caller, TakeStandbyPointRequest request) {
    var point = caller.call(request, TakeStandbyPointResponse.class);
    assertThat(ErrorCode.of(point.errorCode())).as(point.errorMessage()).isEqualTo(ErrorCode.NONE);
    return point;
  }

  private static void appendMarks(OneNode node, String elements) {
    var append =
        new AlterConfigs.Operation(Configs.BACKUP_MARKS, AlterConfigs.ChangeKind.APPEND, elements);
    node.submit(
        new AlterConfigs(
            List.of(new AlterConfigs.Change(ConfigResource.ALL_BROKERS, List.of(append))),
            false,
            false));
  }
}
