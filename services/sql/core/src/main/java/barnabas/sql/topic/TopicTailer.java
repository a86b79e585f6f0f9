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
import org.jspecify.annotations.Nullable;

/// Tails whole topics: discovers their new partitions, and detects their deletion. Owned by one
/// thread.
public final class TopicTailer<T extends TimestampMerge.Timed> implements AutoCloseable {
  private static final long SNAPSHOT_INTERVAL_NANOS = 500_000_000;

  private final Topics topics;
  private final Upstream upstream;
  private final Predicate<TopicPartition> mine;
  private final Map<String, Topics.Topic> known = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> ends = new LinkedHashMap<>();
  private final Map<TopicPartition, TimestampMerge.Gap> missed = new TreeMap<>();
  private final TimestampMerge<T> merge;
  private final @Nullable DisorderScan disorder;
  private @Nullable CompletableFuture<SortedMap<String, Topics.Topic>> description;

  /// The pending end-offset request. It can hang for long if a topic was just deleted, so metadata
  /// requests do not wait for it.
  private @Nullable CompletableFuture<SortedMap<TopicPartition, Long>> snapshot;

  private List<TopicPartition> partitions;

  /// Whether the interval has passed, and whether the pending snapshot was taken for that reason.
  private boolean due;

  private boolean periodic = true;
  private long surveyedNanos = System.nanoTime();
  private volatile boolean closed;

  /// @param starts where to begin in a partition of a topic; null for its start
  /// @throws SqlRefusal if a topic does not exist
  public TopicTailer(
      Topics topics,
      List<String> names,
      Upstream upstream,
      Predicate<TopicPartition> mine,
      BiFunction<Topics.Topic, TopicPartition, @Nullable Long> starts,
      Function<Received, T> reading) {
    this.topics = topics;
    this.mine = mine;
    this.upstream = upstream;
    names.forEach(name -> known.put(name, topics.require(name)));
    partitions = partitions(known.values());
    Map<TopicPartition, Long> firsts = topics.starts(partitions);
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (TopicPartition partition : partitions) {
      long first = requireNonNull(firsts.get(partition));
      long wanted = Objects.requireNonNullElse(starts.apply(topic(partition), partition), first);
      offsets.put(partition, Math.max(first, wanted));
      if (wanted < first) {
        missed.put(partition, new TimestampMerge.Gap(wanted, first));
      }
    }
    boolean waits = upstream.limitsReads();
    ends.putAll(waits ? offsets : Topics.await(topics.ends(partitions)));
    snapshot = waits ? upstream.ends(topics, partitions, () -> !closed) : null;
    merge =
        new TimestampMerge<>(
            topics,
            offsets,
            ends,
            waits ? TimestampMerge.Ending.WAITS : TimestampMerge.Ending.GOES_ON,
            reading);
    if (upstream.scanned().isEmpty()) {
      disorder = null;
    } else {
      disorder =
          new DisorderScan(
              topics, upstream.scanned(), offsets, record -> reading.apply(record).timeMs());
      merge.orderBy(disorder);
    }
  }

  public TimestampMerge<T> merge() {
    return merge;
  }

  /// The highest stream time that the merge's last record may give to its partition.
  public long streamTimeMsMax(TopicPartition partition) {
    return upstream.scanned().contains(partition.topic()) ? merge.dueMs() : Long.MAX_VALUE;
  }

  /// Its partitions, and where they ended when it last asked.
  public Map<TopicPartition, Long> ends() {
    return Collections.unmodifiableMap(ends);
  }

  /// The offsets that were deleted before it could read them, since the last call. Asks the cluster
  /// if there were gaps.
  public Map<TopicPartition, TimestampMerge.Gap> takeMissed() {
    Map<TopicPartition, TimestampMerge.Gap> taken = new TreeMap<>(missed);
    missed.clear();
    Map<TopicPartition, TimestampMerge.Gap> gaps = merge.takeGaps();
    // A single offset is a transaction's marker.
    gaps.values().removeIf(gap -> gap.end() - gap.start() < 2);
    Map<TopicPartition, Long> firsts = topics.starts(gaps.keySet());
    gaps.forEach(
        (partition, gap) -> {
          long first = firsts.getOrDefault(partition, 0L);
          if (first > gap.start()) {
            taken.put(partition, new TimestampMerge.Gap(gap.start(), Math.min(first, gap.end())));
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
    }
    // Without upstream queries, a snapshot is cheap enough to take for each arrival of records.
    if (snapshot == null && (due || (upstream.queries().isEmpty() && merge.holdsRecordsBack()))) {
      snapshot = upstream.ends(topics, partitions, () -> !closed);
      periodic = due;
      due = false;
    }
    CompletableFuture<SortedMap<TopicPartition, Long>> answer = snapshot;
    if (answer == null
        || !answer.isDone()
        || (disorder != null && !disorder.advanceTo(Topics.await(answer)))) {
      return false;
    }
    snapshot = null;
    learn(Topics.await(answer));
    return periodic;
  }

  /// Completes when [#keepUp] or the merge has news, and several times a second.
  public CompletableFuture<?> available() {
    boolean asks = snapshot == null && upstream.queries().isEmpty() && merge.holdsRecordsBack();
    if (asks) {
      return CompletableFuture.completedFuture(true);
    }
    if (disorder != null && snapshot != null && snapshot.isDone()) {
      return CompletableFuture.anyOf(merge.available(), disorder.available());
    }
    return snapshot == null
        ? merge.available()
        : CompletableFuture.anyOf(merge.available(), snapshot).handle((_, _) -> true);
  }

  @Override
  public void close() {
    closed = true;
    try (DisorderScan _ = disorder) {
      merge.close();
    }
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

  private void learn(Map<TopicPartition, Long> now) {
    Map<TopicPartition, Long> added = new TreeMap<>();
    now.keySet().stream()
        .filter(each -> !ends.containsKey(each))
        .forEach(each -> added.put(each, 0L));
    if (!added.isEmpty()) {
      merge.add(added);
    }
    ends.putAll(now);
    merge.expect(now);
  }

  private List<TopicPartition> partitions(Collection<Topics.Topic> of) {
    return of.stream().flatMap(topic -> topic.partitions().stream()).filter(mine).toList();
  }
}
