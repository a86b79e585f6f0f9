package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.command.TakeOverStores;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Ownership;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.RemotePointer;
import barnabas.metadata.image.RemotePointer.Adoption;
import barnabas.metadata.image.TierConfigs;
import barnabas.record.BatchBuilder;
import barnabas.record.RecordBatch;
import barnabas.replica.remote.NewestManifest;
import barnabas.replica.remote.PartitionTakeOver;
import barnabas.replica.remote.PartitionTakeOver.Loss;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.sim.ports.SimMedium.Image;
import barnabas.wire.ActivityScope;
import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.ListOffsetsResponse;
import barnabas.wire.ProduceResponse;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// One of several simulated clusters with a common store, as its operator sees it. Its topic `t`
/// has one partition.
final class Site {
  private static final long EARLIEST = -2;
  private static final long EARLIEST_LOCAL = -4;
  private static final long LATEST = -1;

  final Nodes nodes;
  final LostQuorum quorum;

  /// The names of the objects that it has written or deleted, without the owner's tokens.
  final List<String> changes = new ArrayList<>();

  private final Sites sites;
  private final int count;

  record Record(String key, String value) {}

  Site(Sites sites, Nodes nodes, int count) {
    this.sites = sites;
    this.nodes = nodes;
    this.quorum = new LostQuorum(nodes);
    this.count = count;
    nodes.store.onChange(
        name -> {
          if (!name.endsWith(".owner")) {
            changes.add(name);
          }
        });
  }

  int[] ids() {
    return IntStream.rangeClosed(1, count).toArray();
  }

  /// Starts the nodes that are down, and waits until they are known.
  Site start() {
    nodes.start(IntStream.of(ids()).filter(id -> !nodes.serves(id)).toArray());
    await("all brokers are active", () -> IntStream.of(ids()).allMatch(nodes.image()::isActive));
    return this;
  }

  void stop() {
    if (sites.random.nextBoolean()) {
      quorum.end(ids());
    } else {
      IntStream.of(ids()).filter(nodes::serves).forEach(nodes::stop);
    }
  }

  /// Does what `cluster recover` does to the stopped nodes, and starts them.
  void recover() {
    quorum.recover(1, 2, 3);
    nodes.start(1);
    if (count > 1) {
      for (int id : List.of(2, 3)) {
        // After a second recovery, `rejoin` works only on a node that was fenced.
        nodes.launch(id);
        await("an old voter is fenced", () -> nodes.failures.remove(id) != null);
        nodes.kill(id);
        quorum.rejoin(id);
      }
      start().quorum.awaitVoters(1, 1, 2, 3);
    }
  }

  /// A snapshot of all disks at one moment.
  List<Image> disks() {
    return IntStream.of(ids()).mapToObj(id -> quorum.disk(id).image()).toList();
  }

  Site with(List<Image> disks) {
    IntStream.of(ids()).forEach(id -> quorum.disk(id).become(disks.get(id - 1)));
    return this;
  }

  void create(int replicas, Map<String, String> configs) {
    nodes.submit(new CreateTopics(List.of(wanted(replicas, configs)), false));
    awaitInSync();
  }

  static CreateTopics.Wanted wanted(int replicas, Map<String, String> configs) {
    return new CreateTopics.Wanted(
        "t",
        1,
        replicas,
        new TreeMap<>(),
        configs.entrySet().stream()
            .map(each -> new CreateTopics.Config(each.getKey(), each.getValue()))
            .toList());
  }

  void deleteTopic() {
    nodes.submit(new DeleteTopics(List.of(new DeleteTopics.Wanted("t", Uuid.ZERO))));
  }

  /// Returns whether the controller has accepted the value.
  boolean configure(String key, String value) {
    return !nodes
        .submit(Requests.setConfig(ConfigResource.topic("t"), key, value))
        .resources()
        .getFirst()
        .refusal()
        .refused();
  }

  /// Appends one batch, and returns its records by their offsets.
  SortedMap<Long, Record> write(int records) {
    awaitInSync();
    var batch = new BatchBuilder();
    List<Record> written = new ArrayList<>();
    for (int i = 0; i < records; i++) {
      written.add(new Record("k" + sites.random.nextInt(20), "v" + sites.random.nextLong()));
      batch.append(
          sites.wallMs(),
          UTF_8.encode(written.getLast().key),
          UTF_8.encode(written.getLast().value));
    }
    ByteBuffer bytes = batch.build().bytes();
    var response = OneNode.only(call(OneNode.produce("t", 0, bytes), 9, ProduceResponse.class));
    SortedMap<Long, Record> byOffset = new TreeMap<>();
    if (response.errorCode() == 0) {
      written.forEach(each -> byOffset.put(response.baseOffset() + byOffset.size(), each));
    }
    return byOffset;
  }

  void trim(long offset) {
    var partition = new DeleteRecordsRequest.DeleteRecordsPartition(0, offset);
    call(
        new DeleteRecordsRequest(
            List.of(new DeleteRecordsRequest.DeleteRecordsTopic("t", List.of(partition))), 5_000),
        2,
        DeleteRecordsResponse.class);
  }

  /// All records that a consumer gets from the beginning.
  SortedMap<Long, Record> read() {
    SortedMap<Long, Record> records = new TreeMap<>();
    long end = endOffset();
    for (long next = offsetAt(EARLIEST), tries = 0; next < end; tries++) {
      FetchResponse.PartitionData data = fetch(next);
      assertThat(tries)
          .as("fetches at offset %d: %s", next, ErrorCode.of(data.errorCode()))
          .isLessThan(60);
      if (data.errorCode() != 0) {
        runFor(500);
        next = Math.max(next, offsetAt(EARLIEST));
        continue;
      }
      for (RecordBatch batch : TieredTopic.batches(data)) {
        for (var record : batch.records(1 << 20)) {
          if (record.offset() >= next && !batch.isControl()) {
            records.put(record.offset(), new Record(text(record.key()), text(record.value())));
          }
        }
        next = batch.nextOffset();
        tries = 0;
      }
    }
    return records;
  }

  private static String text(ByteBuffer bytes) {
    return UTF_8.decode(bytes.duplicate()).toString();
  }

  long endOffset() {
    return offsetAt(LATEST);
  }

  /// The first offset that any replica has on its disk.
  long leastLocalOffset() {
    return state().replicas().stream()
        .mapToLong(id -> nodes.poll(id, "t", 0, each -> each.log().startOffset()))
        .min()
        .orElseThrow();
  }

  String tierProblem() {
    int leader = state().leader();
    var partitions = nodes.node(leader).shards().getFirst().owner(id().topicId(), 0).partitions();
    return String.valueOf(nodes.poll(leader, "t", 0, partitions::tierStatus).problem());
  }

  /// Does what `cluster take-over --force --execute` does, and returns the losses that it names.
  List<Loss> takeOver(boolean keepsOwn) throws IOException {
    var prefix = new RemotePrefix(nodes.image().clusterId(), id());
    RemotePointer pointer = pointer();
    RemoteLog newest =
        NewestManifest.find(
            sites.store,
            prefix,
            pointer.number() == 0 ? List.of() : Predecessors.of(nodes.image()));
    boolean awaitsAdoption = isTiered() && pointer.awaitsAdoption(state().leaderEpoch());
    if (!claim().isRefused()
        && !PartitionTakeOver.isNeededByOwner(
            sites.store, prefix, pointer, newest, awaitsAdoption)) {
      return List.of();
    }
    var local =
        awaitsAdoption
            ? null
            : new PartitionTakeOver.LocalLog(
                offsetAt(EARLIEST_LOCAL),
                endOffset(),
                offset ->
                    PartitionTakeOver.BatchId.of(
                        TieredTopic.batches(fetch(offset)).iterator().next()));
    var decision =
        new PartitionTakeOver(sites.store, prefix, pointer, newest, local).decide(keepsOwn);
    Verdict verdict =
        nodes.submit(
            new TakeOverStores(
                claim().token().generation(),
                newest == null ? 0 : newest.name().leaderEpoch(),
                0,
                List.of(
                    new TakeOverStores.Partition(
                        id(), decision.adoption(), decision.replacedEndOffset()))));
    assertThat(verdict).isEqualTo(Verdict.NONE);
    awaitOwner();
    await("the take-over ends", () -> !isTiered() || pointer().adoption() == Adoption.NONE);
    // A single replica must upload again all missing records that it has.
    long keptOffset =
        local == null
                || state().replicas().size() > 1
                || decision.adoption() == Adoption.NEWEST_WITHOUT_LOGS
            ? Long.MAX_VALUE
            : local.startOffset();
    return decision.losses().stream()
        .map(
            each ->
                each.kind() == Loss.Kind.MISSING
                    ? new Loss(
                        each.kind(), each.from(), Math.clamp(keptOffset, each.from(), each.to()))
                    : each)
        .toList();
  }

  void awaitOwner() {
    await("the cluster is the owner", () -> IntStream.of(ids()).allMatch(this::mayChange));
  }

  /// Waits until the cluster knows whether it is the owner.
  boolean awaitVerdict() {
    await(
        "the cluster has looked at its store",
        () -> claim().isRefused() || IntStream.of(ids()).allMatch(this::mayChange));
    return !claim().isRefused();
  }

  private boolean mayChange(int id) {
    return Ownership.mayChange(nodes.image(), Ownership.Store.TIERS, id);
  }

  void awaitInSync() {
    await(
        "all replicas are in sync",
        () -> state().isr().size() == state().replicas().size() && state().adding().isEmpty());
    endOffset();
  }

  /// A broker's warnings about its store, which `cluster` and `doctor` print.
  String warnings() {
    var request = DescribeActivityRequest.DEFAULT.withScope(ActivityScope.NODE.code());
    Caller caller = nodes.caller(1);
    caller.call(request, 0, DescribeActivityResponse.class);
    runFor(6_000);
    String warnings =
        caller.call(request, 0, DescribeActivityResponse.class).tierProblems().toString();
    caller.close();
    return warnings;
  }

  Ownership claim() {
    return nodes.image().remoteLogs().tiers();
  }

  boolean isTiered() {
    return TierConfigs.isEnabled(nodes.image(), "t");
  }

  PartitionId id() {
    return new PartitionId(nodes.image().topic("t").id(), 0);
  }

  RemotePointer pointer() {
    return nodes.image().remoteLogs().pointer(id());
  }

  PartitionState state() {
    return nodes.state("t", 0);
  }

  void runFor(long ms) {
    nodes.world.runFor(ms);
  }

  void await(String what, BooleanSupplier condition) {
    for (int round = 0; !condition.getAsBoolean(); round++) {
      if (round == 900) {
        throw new AssertionError(
            "never: %s; %s %s %s".formatted(what, nodes.failures, claim(), warnings()));
      }
      runFor(100);
    }
  }

  private long offsetAt(long timestamp) {
    long[] offset = {-1};
    await(
        "the partition has a leader",
        () -> {
          offset[0] =
              state().leaderless() || !nodes.serves(state().leader())
                  ? -1
                  : call(Requests.listOffsets("t", timestamp), 11, ListOffsetsResponse.class)
                      .topics()
                      .getFirst()
                      .partitions()
                      .getFirst()
                      .offset();
          return offset[0] >= 0;
        });
    return offset[0];
  }

  private FetchResponse.PartitionData fetch(long offset) {
    return OneNode.only(call(OneNode.fetch("t", 0, offset), 12, FetchResponse.class));
  }

  private <T extends ResponseMessage> T call(RequestMessage request, int version, Class<T> type) {
    Caller caller = nodes.caller(state().leader());
    T response = caller.call(request, version, type);
    caller.close();
    return response;
  }
}
