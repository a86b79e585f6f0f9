package barnabas.sim.cluster;

import barnabas.client.TopicPartition;
import barnabas.log.file.EpochHistory;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.RemotePointer;
import barnabas.record.Record;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemoteObject;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.schema.Manifest;
import barnabas.sim.check.TopicModel;
import barnabas.sim.check.Violation;
import barnabas.sim.history.History;
import barnabas.sim.history.Values;
import barnabas.sim.loss.Uploaded;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Follows one partition's committed manifests. It reads each new object like a `read_committed`
/// consumer, so that all checkers compare the store with what clients saw. Owned by the
/// [BucketObserver].
public final class RemotePartition {
  private static final String READER = "the store";

  private final SimWorld world;
  private final History history;
  private final ObjectStore store;
  private final RemotePrefix prefix;
  private final TopicPartition name;
  private final RemoteRetentionCheck retention;
  private final Map<String, StoredObject> objects = new HashMap<>();
  private final Set<String> named = new HashSet<>();

  /// By manifest number, the time of its commit.
  private final NavigableMap<Long, Long> commitNanos = new TreeMap<>();

  private SortedMap<Long, Record> records = new TreeMap<>();
  private RemotePointer pointer = RemotePointer.NONE;
  private EpochHistory epochs = new EpochHistory(List.of());
  private long readOffset;
  private long endOffsetMax;
  private boolean tiered;
  private boolean awaitsAdoption;
  private int interruptions;

  RemotePartition(
      SimWorld world,
      History history,
      ObjectStore store,
      RemotePrefix prefix,
      TopicPartition name,
      RemoteRetentionCheck retention) {
    this.world = world;
    this.history = history;
    this.store = store;
    this.prefix = prefix;
    this.name = name;
    this.retention = retention;
  }

  public TopicPartition name() {
    return name;
  }

  /// The newest committed pointer. A recovery of the quorum does not move it back.
  public RemotePointer pointer() {
    return pointer;
  }

  /// The stored records that consumers must get, by offset. Later changes don't affect the result.
  public SortedMap<Long, Record> records() {
    return tiered && !awaitsAdoption
        ? records.tailMap(pointer.startOffset())
        : Collections.emptySortedMap();
  }

  /// Counts switch-offs, deletions and recoveries of the quorum.
  public int interruptions() {
    return interruptions;
  }

  boolean names(String path) {
    return named.contains(path);
  }

  /// Since when no new manifest can have a number; `Long.MAX_VALUE` if one still can.
  long decidedNanos(long number) {
    Map.Entry<Long, Long> commit = commitNanos.ceilingEntry(number);
    return commit == null ? Long.MAX_VALUE : commit.getValue();
  }

  /// Whether the metadata has forgotten manifests, and no leader has looked for them since.
  boolean awaitsAdoption() {
    return awaitsAdoption;
  }

  /// See [BucketObserver#deletedBefore].
  long deletedBefore(long localStart) {
    if (localStart > Math.max(endOffsetMax, model().startMax(name.partition()))) {
      throw new Violation(
          "only uploaded records leave a disk",
          "a replica of %s begins at %d, but the store ends at %d"
              .formatted(name, localStart, endOffsetMax));
    }
    return tiered && localStart <= pointer.endOffset()
        ? pointer.startOffset()
        : Math.max(localStart, pointer.startOffset());
  }

  void recovered() {
    awaitsAdoption = true;
    interruptions++;
  }

  void deleted() {
    tiered = false;
    interruptions++;
    named.clear();
    commitNanos.putIfAbsent(Long.MAX_VALUE, world.nanos());
  }

  /// Applies the newest image.
  void advance(boolean enabled, RemotePointer next) throws IOException {
    if (tiered && !enabled) {
      interruptions++;
      allowDeletion(Math.max(pointer.endOffset(), next.endOffset()));
    }
    if (!next.equals(pointer)
        && (!awaitsAdoption
            || RecoveredImage.isRecoveryBetween(0, next.manifest().leaderEpoch()))) {
      commit(next, enabled);
    } else if (next.number() > pointer.number()) {
      // A recovery also keeps the entries that were not committed yet.
      commit(next, enabled);
      awaitsAdoption = true;
    }

    tiered = enabled;
    long start =
        enabled
            ? Math.max(next.startOffset(), pointer.manifest().startOffset())
            : next.startOffset();
    history
        .losses()
        .uploaded(
            name,
            new Uploaded(
                start, enabled ? Math.max(start, pointer.manifest().endOffset()) : start, epochs));
  }

  private void allowDeletion(long endOffset) {
    if (endOffset > 0) {
      world.count(CoveragePoint.TIERING_ENDED.description());
      model().askStart(name.partition(), endOffset);
    }
  }

  private void commit(RemotePointer next, boolean enabled) throws IOException {

    if (next.number() < pointer.number()
        || (tiered && enabled && next.manifest().endOffset() < pointer.manifest().endOffset())) {
      throw new Violation(
          "remote pointers rise", "%s goes from %s to %s".formatted(name, pointer, next));
    }
    SortedMap<Long, Record> before = records;
    if (!next.manifest().equals(pointer.manifest())) {
      read(RemoteLog.read(store, prefix, next));
      commitNanos.put(next.number(), world.nanos());
    }
    retention.moved(pointer, next, before);
    if (model().compacted() && tiered && !awaitsAdoption) {
      requireNoOlderValues(before, next.manifest().startOffset());
      if (before.keySet().stream()
          .anyMatch(each -> each >= next.startOffset() && !records.containsKey(each))) {
        world.count(CoveragePoint.REMOTE_COMPACTED.description());
      }
    }
    if (awaitsAdoption) {
      world.count(CoveragePoint.REMOTE_ADOPTED.description());
    }
    awaitsAdoption = false;
    pointer = next;
    endOffsetMax = Math.max(endOffsetMax, next.endOffset());
  }

  private void read(RemoteLog log) throws IOException {
    named.clear();
    named.add(prefix.path(log.name()));
    List<Manifest.Entry> entries = new ArrayList<>();
    for (Manifest.Entry page : log.manifest().pages()) {
      named.add(log.path(page));
      entries.addAll(log.page(store, page));
    }
    entries.addAll(log.manifest().objects());
    records = new TreeMap<>();
    for (Manifest.Entry entry : entries) {
      String path = log.path(entry);
      named.add(path);
      records.putAll(
          (objects.get(path) instanceof StoredObject known
                  ? known
                  : consume(log.object(store, entry)))
              .records());
    }
    epochs = log.epochs();
    if (!log.manifest().unmarked().isEmpty()) {
      world.count(CoveragePoint.REMOTE_UNMARKED.description());
    }
  }

  private StoredObject consume(RemoteObject object) throws IOException {
    StoredObject content = StoredObject.read(store, object);
    objects.put(object.path(), content);
    retention.uploaded(content);
    content.batches().values().forEach(batch -> history.uploaded(name, batch));
    if (object.offset(0) != readOffset) {
      history.began(READER, name);
    }
    readOffset = object.offset(object.blockCount());
    content
        .records()
        .forEach(
            (offset, record) ->
                history.read(READER, name, offset, Values.id(record, object.path())));
    if (!object.footer().aborted().isEmpty()) {
      world.count(CoveragePoint.REMOTE_ABORTED.description());
    }
    return content;
  }

  /// @param startOffset the manifest's. The first object may still have earlier records, which no
  ///   cluster serves, not even one that is rebuilt from the store
  private void requireNoOlderValues(SortedMap<Long, Record> before, long startOffset) {
    Map<@Nullable ByteBuffer, Record> latest = new HashMap<>();
    records.tailMap(startOffset).values().forEach(each -> latest.put(each.key(), each));
    for (Record was : before.values()) {
      if (latest.get(was.key()) instanceof Record is
          && is.offset() < was.offset()
          && is.value() != null) {
        throw new Violation(
            "no older value returns in the store",
            "%s keeps offset %d, but not %d of the same key"
                .formatted(name, is.offset(), was.offset()));
      }
    }
  }

  private TopicModel model() {
    return history.topics().of(name.topic());
  }
}
