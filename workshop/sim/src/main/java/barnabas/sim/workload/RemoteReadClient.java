package barnabas.sim.workload;

import barnabas.client.TopicPartition;
import barnabas.record.Record;
import barnabas.sim.check.TopicModel;
import barnabas.sim.check.Violation;
import barnabas.sim.cluster.ClusterObserver;
import barnabas.sim.cluster.RemotePartition;
import barnabas.sim.history.Values;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.TaskScheduler;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.ListOffsetsResponse;
import barnabas.wire.ResponseMessage;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Fetches uploaded records from random offsets, and looks them up by their times. A leader may
/// return an error, but none that resets a consumer, and no records other than the store's. Owned
/// by the simulation.
final class RemoteReadClient extends Client {
  private static final long PAUSE_MS = 400;

  private final RawClient raw = rawClient();
  private final SimRandomness random;

  RemoteReadClient(WorkloadContext stage) {
    super(stage, "replay", 0);
    this.random = stage.world().random();
  }

  /// Continues for as long again after the faults.
  void start(long safetyMs) {
    for (long atMs = 0; atMs < 2 * safetyMs; atMs += PAUSE_MS) {
      new TaskScheduler(stage.world()).later(atMs, () -> loop().post(this::ask));
    }
  }

  private void ask() {
    ClusterObserver insight = stage.cluster().insight();
    List<RemotePartition> all =
        insight.bucket().partitions().stream().filter(each -> !each.records().isEmpty()).toList();
    if (all.isEmpty()) {
      return;
    }
    RemotePartition partition = all.get(random.nextInt(all.size()));
    TopicPartition name = partition.name();
    int epoch =
        Objects.requireNonNull(insight.partition(name.topic(), name.partition())).leaderEpoch();
    var requests = new OnePartition(name.topic(), name.partition(), epoch);
    SortedMap<Long, Record> stored = partition.records();
    Record record = List.copyOf(stored.values()).get(random.nextInt(stored.size()));
    int interruptions = partition.interruptions();
    Consumer<@Nullable ResponseMessage> check =
        answer -> {
          if (partition.interruptions() != interruptions
              || record.offset() < partition.pointer().startOffset()
              || stage.history().topics().of(name.topic()).deletionAsked()) {
            return;
          }
          if (answer instanceof FetchResponse fetched) {
            checkFetch(
                name,
                stored.tailMap(record.offset()),
                fetched.responses().getFirst().partitions().getFirst());
          } else if (answer instanceof ListOffsetsResponse listed) {
            checkLookup(partition, record, listed.topics().getFirst().partitions().getFirst());
          }
        };
    if (random.chance(70)) {
      raw.call(
          requests.fetch(record.offset(), 1 + random.nextInt(2_000)).withIsolationLevel((byte) 1),
          (short) 12,
          check);
    } else {
      raw.call(requests.offset(record.timestampMs()), (short) 7, check);
    }
  }

  private void checkFetch(
      TopicPartition name, SortedMap<Long, Record> stored, FetchResponse.PartitionData answer) {
    long from = stored.firstKey();
    TopicModel topic = stage.history().topics().of(name.topic());
    if (answer.errorCode() == ErrorCode.OFFSET_OUT_OF_RANGE.code()
        && from >= topic.startAsked(name.partition())) {
      throw new Violation(
          "no consumer of stored records is reset", "%s %d is out of range".formatted(name, from));
    }
    SortedMap<Long, Long> ids = new TreeMap<>();
    long end =
        Math.min(
            stored.lastKey() + 1,
            SnapshotReader.take(name.toString(), from, answer, Values::id, ids));
    stage.history().began(node.name(), name);
    ids.forEach((offset, id) -> read(name, offset, id));
    for (long offset = from; offset < end && !topic.compacted(); offset++) {
      Long expected =
          stored.get(offset) instanceof Record record ? Values.id(record, "the store") : null;
      if (!Objects.equals(expected, ids.get(offset))) {
        throw new Violation(
            "consumers get the stored records",
            "%s %d is record %s, but %s in the store"
                .formatted(name, offset, ids.get(offset), expected));
      }
    }
  }

  /// The result may be an earlier record that is aborted, or deleted by now.
  private void checkLookup(
      RemotePartition partition,
      Record wanted,
      ListOffsetsResponse.ListOffsetsPartitionResponse answer) {
    TopicPartition name = partition.name();
    SortedMap<Long, Record> stored =
        partition
            .records()
            .tailMap(
                Math.max(
                    partition.pointer().startOffset(),
                    stage.history().topics().of(name.topic()).startAsked(name.partition())));
    if (answer.errorCode() != 0 || !stored.containsKey(wanted.offset())) {
      return;
    }
    stage.world().count(CoveragePoint.REMOTE_LOOKUP.description());
    Record first =
        stored.values().stream()
            .filter(each -> each.timestampMs() >= wanted.timestampMs())
            .findFirst()
            .orElseThrow();
    if (answer.timestamp() < wanted.timestampMs()
        || answer.offset() > first.offset()
        || (answer.offset() < first.offset() && stored.containsKey(answer.offset()))) {
      throw new Violation(
          "a lookup finds the first record of a time",
          "%s has time %d at offset %d, but answers %s"
              .formatted(name, wanted.timestampMs(), first.offset(), answer));
    }
  }
}
