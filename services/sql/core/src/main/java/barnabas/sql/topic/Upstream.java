package barnabas.sql.topic;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.Wait;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The persistent queries that write a join's input topics. The join reads a record only after they
/// have processed all of their own earlier input; otherwise it would miss matches that are still in
/// flight. Other readers of results wait likewise, to merge the partitions in timestamp order.
///
/// @param queries their ids, in dependency order
/// @param merged those of their output topics whose later records take part in the merge
/// @param tables the topics in which the join looks rows up
public record Upstream(List<String> queries, Set<String> merged, Set<String> tables) {
  public static final Upstream NONE = new Upstream(List.of(), Set.of(), Set.of());

  private static final long PAUSE_MS = 100;

  /// A snapshot of end offsets.
  ///
  /// @param stable the last stable offsets before the wait
  /// @param readable the offsets up to which streams may be read
  /// @param written the high watermarks after the wait. No table has an open transaction before
  ///   them
  record Ends(
      Map<TopicPartition, Long> stable,
      Map<TopicPartition, Long> readable,
      Map<TopicPartition, Long> written) {}

  /// @param waits the job's waits; see [Job#upstream]
  public static Upstream of(List<Wait> waits) {
    return new Upstream(
        waits.stream()
            .flatMap(
                each ->
                    each instanceof Wait.ForQuery query ? Stream.of(query.id()) : Stream.empty())
            .toList(),
        waits.stream().map(Wait::topic).collect(Collectors.toSet()),
        Set.of());
  }

  /// The same for a stream-table join. It reads a stream's record only once it has all records that
  /// were in its tables' topics before.
  public Upstream withTables(Set<String> topics) {
    return new Upstream(queries, Set.of(), Set.copyOf(topics));
  }

  /// The same, whose streams in these topics are merged like the input of other queries.
  public Upstream withTables(Set<String> topics, Set<String> streams) {
    return new Upstream(
        queries,
        streams.stream()
            .filter(each -> merged.contains(each) && !topics.contains(each))
            .collect(Collectors.toSet()),
        Set.copyOf(topics));
  }

  /// Whether a reader must not go beyond the [#ends].
  boolean limitsReads() {
    return !queries.isEmpty() || !tables.isEmpty();
  }

  boolean isEmpty() {
    return !limitsReads() && merged.isEmpty();
  }

  /// The offsets up to which these partitions may be read.
  ///
  /// @param wanted whether the caller is still waiting for the result
  CompletableFuture<Ends> ends(
      Topics topics, List<TopicPartition> partitions, BooleanSupplier wanted) {
    if (!tables.isEmpty() && !merged.isEmpty()) {
      // The tables must be awaited after all records that the streams may read.
      return new Upstream(List.of(), merged, Set.of())
          .ends(topics, partitions, wanted)
          .thenCompose(
              ofStreams ->
                  withTables(tables)
                      .ends(topics, partitions, wanted)
                      .thenApply(
                          later -> new Ends(ofStreams.stable, ofStreams.readable, later.written)));
    }
    return topics
        .ends(partitions)
        .thenCompose(
            before ->
                awaitQueries(topics, wanted)
                    .thenCompose(_ -> withViews(topics, isEmpty() ? List.of() : partitions))
                    .thenCompose(topics::highWatermarks)
                    .thenCompose(written -> awaitTransactions(topics, before, written, wanted)));
  }

  /// A query without offsets was terminated, and is not waited for.
  private CompletableFuture<?> awaitQueries(Topics topics, BooleanSupplier wanted) {
    CompletableFuture<?> settled = CompletableFuture.completedFuture(true);
    for (String query : queries) {
      String group = Job.group(query);
      settled =
          settled
              .thenCompose(_ -> topics.committed(group))
              .thenCompose(offsets -> endsOfExisting(topics, List.copyOf(offsets.keySet())))
              .thenCompose(ends -> reached(topics, () -> topics.committed(group), ends, wanted));
    }
    return settled;
  }

  /// Adds the partitions of the tables that a [TableView] reads in place of the join's reader.
  private CompletableFuture<List<TopicPartition>> withViews(
      Topics topics, List<TopicPartition> read) {
    List<String> viewed =
        tables.stream()
            .filter(name -> read.stream().noneMatch(each -> each.topic().equals(name)))
            .toList();
    return viewed.isEmpty()
        ? CompletableFuture.completedFuture(read)
        : topics
            .describe(viewed)
            .thenApply(
                found ->
                    Stream.concat(
                            read.stream(),
                            found.values().stream().flatMap(each -> each.partitions().stream()))
                        .toList());
  }

  /// One writer's open transaction hides the records that other writers have committed since.
  private CompletableFuture<Ends> awaitTransactions(
      Topics topics,
      Map<TopicPartition, Long> stable,
      Map<TopicPartition, Long> written,
      BooleanSupplier wanted) {
    Map<TopicPartition, Long> readable = new TreeMap<>(stable);
    readable.replaceAll(
        (each, end) -> merged.contains(each.topic()) ? written.getOrDefault(each, end) : end);
    List<TopicPartition> unstable =
        written.keySet().stream()
            .filter(each -> merged.contains(each.topic()) || tables.contains(each.topic()))
            .filter(each -> !Objects.equals(written.get(each), stable.get(each)))
            .toList();
    return reached(topics, () -> topics.ends(unstable), written, wanted)
        .thenApply(_ -> new Ends(stable, readable, written));
  }

  /// Leaves out the partitions of deleted topics, and fails for any other reason.
  static CompletableFuture<SortedMap<TopicPartition, Long>> endsOfExisting(
      Topics topics, List<TopicPartition> partitions) {
    List<String> names = partitions.stream().map(TopicPartition::topic).distinct().toList();
    return topics
        .highWatermarks(partitions)
        .exceptionallyCompose(
            failure ->
                topics
                    .describe(names)
                    .thenCompose(
                        existing -> {
                          List<TopicPartition> left =
                              partitions.stream()
                                  .filter(each -> existing.containsKey(each.topic()))
                                  .toList();
                          return left.size() < partitions.size()
                              ? endsOfExisting(topics, left)
                              : CompletableFuture.failedFuture(failure);
                        }));
  }

  /// Repeats a lookup until none of its offsets is before its end. A truncation lowers an end.
  private static CompletableFuture<Boolean> reached(
      Topics topics,
      Supplier<CompletableFuture<? extends Map<TopicPartition, Long>>> lookup,
      Map<TopicPartition, Long> ends,
      BooleanSupplier wanted) {
    var reached = new CompletableFuture<Boolean>();
    new Runnable() {
      @Override
      public void run() {
        var _ =
            lookup
                .get()
                .thenCompose(
                    offsets ->
                        endsOfExisting(topics, behind(offsets, ends))
                            .thenApply(now -> behind(offsets, now)))
                .whenComplete(
                    (behind, failure) -> {
                      if (failure != null) {
                        reached.completeExceptionally(failure);
                      } else if (!wanted.getAsBoolean() || behind.isEmpty()) {
                        reached.complete(true);
                      } else {
                        CompletableFuture.delayedExecutor(
                                PAUSE_MS, TimeUnit.MILLISECONDS, Runnable::run)
                            .execute(this);
                      }
                    });
      }
    }.run();
    return reached;
  }

  private static List<TopicPartition> behind(
      Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> ends) {
    return offsets.entrySet().stream()
        .filter(each -> each.getValue() < ends.getOrDefault(each.getKey(), 0L))
        .map(Map.Entry::getKey)
        .toList();
  }
}
