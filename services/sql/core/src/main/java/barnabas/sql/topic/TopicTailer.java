package barnabas.sql.topic;

import static java.util.Objects.requireNonNull;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.type.SqlRefusal;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Tails whole topics: discovers their new partitions, and detects their deletion. Owned by one
/// thread.
///
/// The tables of a stream-table join have a merge of their own. The streams' merge learns new end
/// offsets only after the owner has read the tables up to later ones. So a stream's row finds its
/// version in whatever order a table was written.
public final class TopicTailer<T extends Timed> implements AutoCloseable {
  private static final long SNAPSHOT_INTERVAL_NANOS = 500_000_000;

  private final Topics topics;
  private final Upstream upstream;
  private final Predicate<TopicPartition> mine;
  private final Map<String, Topics.Topic> known = new LinkedHashMap<>();
  private final Map<TopicPartition, Gap> missed = new TreeMap<>();
  private final Group streams;
  private final @Nullable Group tables;
  private @Nullable CompletableFuture<SortedMap<String, Topics.Topic>> description;

  /// The pending end-offset request. It can hang for long if a topic was just deleted, so metadata
  /// requests do not wait for it.
  private @Nullable CompletableFuture<Upstream.Ends> snapshot;

  /// The last snapshot, until the tables are read up to it.
  private Upstream.@Nullable Ends pending;

  /// The tables' offsets when the interval last passed during the wait for [#pending].
  private Map<TopicPartition, Long> surveyedOffsets = Map.of();

  private List<TopicPartition> partitions;

  /// Whether the interval has passed, and whether the pending snapshot was taken for that reason.
  private boolean due;

  private boolean waitingRows;
  private boolean periodic = true;
  private long surveyedNanos = System.nanoTime();
  private volatile boolean closed;

  /// Topics whose partitions are merged.
  ///
  /// @param starts where to begin in a partition of a topic; null for its start
  /// @param epochs the leader epoch of such a start, or -1
  public record Input<T>(
      List<String> names,
      BiFunction<Topics.Topic, TopicPartition, @Nullable Long> starts,
      ToIntFunction<TopicPartition> epochs,
      Function<Received, T> reading) {}

  /// Tails one topic. The parameters are those of [Input].
  public TopicTailer(
      Topics topics,
      String name,
      BiFunction<Topics.Topic, TopicPartition, @Nullable Long> starts,
      Function<Received, T> reading) {
    this(
        topics,
        new Input<>(List.of(name), starts, _ -> -1, reading),
        null,
        Upstream.NONE,
        _ -> true);
  }

  /// @throws SqlRefusal if a topic does not exist
  public TopicTailer(
      Topics topics,
      Input<T> streams,
      @Nullable Input<T> tables,
      Upstream upstream,
      Predicate<TopicPartition> mine) {
    this.topics = topics;
    this.mine = mine;
    this.upstream = upstream;
    Map<TopicPartition, Long> streamStarts = starts(streams);
    Map<TopicPartition, Long> tableStarts = tables == null ? Map.of() : starts(tables);
    partitions = partitions(known.values());
    this.streams = new Group(streams, streamStarts);
    this.tables = tables == null ? null : new Group(tables, tableStarts);
    snapshot = upstream.isEmpty() ? null : upstream.ends(topics, partitions, () -> !closed);
    limit(streamStarts);
  }

  public TimestampMerge<T> merge() {
    return streams.merge;
  }

  /// Null unless it was given tables.
  public @Nullable TimestampMerge<T> tables() {
    return tables == null ? null : tables.merge;
  }

  /// Whether the streams had unread records at the last snapshot.
  public boolean hasWaitingRows() {
    return waitingRows;
  }

  /// The next offsets of the tables' partitions.
  public Map<TopicPartition, Long> tableOffsets() {
    return tables == null ? Map.of() : tables.offsets();
  }

  /// The next offsets of all partitions. A topic that is also a table has those of its stream.
  public Map<TopicPartition, Long> offsets() {
    Map<TopicPartition, Long> offsets = new TreeMap<>(tableOffsets());
    offsets.putAll(streams.offsets());
    return offsets;
  }

  /// The leader epoch of one of the [#offsets], or -1.
  public int epoch(TopicPartition partition) {
    return streams.ends.containsKey(partition) ? merge().epoch(partition) : tableEpoch(partition);
  }

  /// The leader epoch of one of the [#tableOffsets], or -1.
  public int tableEpoch(TopicPartition partition) {
    return requireNonNull(tables).merge.epoch(partition);
  }

  /// The partitions of [#merge], and where they ended when it last asked.
  public Map<TopicPartition, Long> ends() {
    return Collections.unmodifiableMap(streams.ends);
  }

  /// The offsets that were deleted before it could read them, since the last call. Asks the cluster
  /// if there were gaps.
  public Map<TopicPartition, Gap> takeMissed() {
    Map<TopicPartition, Gap> taken = new TreeMap<>(missed);
    missed.clear();
    Map<TopicPartition, Gap> gaps = merge().takeGaps();
    if (tables != null) {
      gaps.putAll(tables.merge.takeGaps());
    }
    // A single offset is a transaction's marker.
    gaps.values().removeIf(gap -> gap.end() - gap.start() < 2);
    Map<TopicPartition, Long> firsts = topics.starts(gaps.keySet());
    gaps.forEach(
        (partition, gap) -> {
          long first = firsts.getOrDefault(partition, 0L);
          if (first > gap.start()) {
            taken.put(partition, new Gap(gap.start(), Math.min(first, gap.end())));
          }
        });
    return taken;
  }

  public Topics.Topic topic(TopicPartition partition) {
    return requireNonNull(known.get(partition.topic()));
  }

  /// Asks the cluster twice a second, without waiting for it.
  ///
  /// @return whether such a response has arrived
  /// @throws SqlRefusal if a topic was deleted
  public boolean keepUp() {
    if (description == null && System.nanoTime() - surveyedNanos >= SNAPSHOT_INTERVAL_NANOS) {
      description = topics.describe(List.copyOf(known.keySet()));
    }
    if (description != null && description.isDone()) {
      Map<String, Topics.Topic> now = Topics.await(description);
      description = null;
      surveyedNanos = System.nanoTime();
      requireSame(now);
      partitions = partitions(now.values());
      due = true;
      if (pending != null) {
        // A truncated table never reaches the snapshot.
        pending = tableOffsets().equals(surveyedOffsets) ? null : pending;
        surveyedOffsets = tableOffsets();
      }
    }
    if (needsSnapshot()) {
      snapshot = upstream.ends(topics, partitions, () -> !closed);
      periodic = due;
      due = false;
    }
    if (snapshot != null && snapshot.isDone()) {
      pending = Topics.await(snapshot);
      snapshot = null;
      surveyedOffsets = Map.of();
      if (tables != null) {
        streams.addNew(pending.written());
        tables.learn(pending.written());
        waitingRows = !merge().hasReached(streams.own(pending.written()));
      }
    }
    if (pending == null || !hasReadTables()) {
      return false;
    }
    streams.learn(pending.readable());
    limit(pending.stable());
    pending = null;
    return periodic;
  }

  /// Completes when [#keepUp] or a merge has news, and several times a second.
  public CompletableFuture<?> available() {
    if (needsSnapshot() || (pending != null && hasReadTables())) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<?> records =
        tables == null
            ? merge().available()
            : CompletableFuture.anyOf(merge().available(), tables.merge.available());
    return snapshot == null
        ? records
        : CompletableFuture.anyOf(records, snapshot).handle((_, _) -> true);
  }

  @Override
  public void close() {
    closed = true;
    try (var _ = tables()) {
      merge().close();
    }
  }

  /// Without upstream queries, a snapshot is cheap enough to take for each arrival of records.
  private boolean needsSnapshot() {
    return snapshot == null
        && pending == null
        && (due || (upstream.queries().isEmpty() && merge().holdsRecordsBack()));
  }

  /// Only for the results that were committed before a wait are all older ones known to be there.
  private void limit(Map<TopicPartition, Long> stable) {
    if (!upstream.merged().isEmpty()) {
      merge().limit(streams.own(stable));
    }
  }

  private boolean hasReadTables() {
    return tables == null || tables.merge.isAtEnd();
  }

  private Map<TopicPartition, Long> starts(Input<T> input) {
    List<TopicPartition> own =
        partitions(
            input.names.stream()
                .map(name -> known.computeIfAbsent(name, topics::require))
                .toList());
    Map<TopicPartition, Long> firsts = topics.starts(own);
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (TopicPartition partition : own) {
      long first = requireNonNull(firsts.get(partition));
      long wanted =
          Objects.requireNonNullElse(input.starts.apply(topic(partition), partition), first);
      offsets.put(partition, Math.max(first, wanted));
      if (wanted < first) {
        missed.put(partition, new Gap(wanted, first));
      }
    }
    return offsets;
  }

  private void requireSame(Map<String, Topics.Topic> now) {
    for (Topics.Topic before : known.values()) {
      Topics.Topic topic = now.get(before.name());
      if (topic == null || !topic.id().equals(before.id())) {
        throw SqlRefusal.unknown(
            SqlRefusal.Missing.RELATION, "The topic '" + before.name() + "' was deleted.");
      }
    }
  }

  private List<TopicPartition> partitions(Collection<Topics.Topic> of) {
    return of.stream().flatMap(topic -> topic.partitions().stream()).filter(mine).toList();
  }

  /// The partitions of an [Input].
  private final class Group {
    private final List<String> names;
    private final Map<TopicPartition, Long> ends;
    private final TimestampMerge<T> merge;

    Group(Input<T> input, Map<TopicPartition, Long> starts) {
      boolean waits = upstream.limitsReads();
      names = input.names;
      ends = new LinkedHashMap<>(waits ? starts : Topics.await(topics.ends(starts.keySet())));
      var ending = waits ? Ending.WAITS : Ending.GOES_ON;
      Map<TopicPartition, Integer> epochs = new TreeMap<>();
      starts.keySet().forEach(each -> epochs.put(each, input.epochs.applyAsInt(each)));
      epochs.keySet().removeAll(missed.keySet());
      merge = new TimestampMerge<>(topics, starts, epochs, ends, ending, input.reading);
    }

    void learn(Map<TopicPartition, Long> all) {
      addNew(all);
      ends.putAll(own(all));
      merge.expect(ends);
    }

    void addNew(Map<TopicPartition, Long> all) {
      Map<TopicPartition, Long> added = own(all);
      added.keySet().removeAll(ends.keySet());
      added.replaceAll((_, _) -> 0L);
      if (!added.isEmpty()) {
        ends.putAll(added);
        merge.add(added, Map.of());
      }
    }

    Map<TopicPartition, Long> own(Map<TopicPartition, Long> all) {
      Map<TopicPartition, Long> own = new TreeMap<>(all);
      own.keySet().removeIf(each -> !names.contains(each.topic()));
      return own;
    }

    Map<TopicPartition, Long> offsets() {
      Map<TopicPartition, Long> offsets = new TreeMap<>(ends);
      offsets.replaceAll((partition, _) -> merge.position(partition));
      return offsets;
    }
  }
}
