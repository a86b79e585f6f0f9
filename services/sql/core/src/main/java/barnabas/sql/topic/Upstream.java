package barnabas.sql.topic;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Job;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// The persistent queries that write a join's input topics. The join reads a record only after they
/// have processed all of their own earlier input; otherwise it would miss matches that are still in
/// flight.
///
/// @param queries their ids, in dependency order
/// @param merged those of their output topics that the join then reads to the end
/// @param scanned those of their output topics that need a [DisorderScan]
public record Upstream(List<String> queries, Set<String> merged, Set<String> scanned) {
  public static final Upstream NONE = new Upstream(List.of(), Set.of(), Set.of());

  private static final long PAUSE_MS = 100;

  /// @param words as [Job#upstream] has them
  /// @param merges whether the join reads all its sources record by record. A stream that is looked
  ///   up in a table must not be read beyond the point up to which that table was awaited
  public static Upstream of(List<String> words, boolean merges) {
    List<List<String>> pairs = words.stream().map(each -> List.of(each.split(" ", -1))).toList();
    return new Upstream(
        pairs.stream().map(List::getFirst).toList(),
        merges ? pairs.stream().map(List::getLast).collect(Collectors.toSet()) : Set.of(),
        Set.of());
  }

  /// The same for a stream-table join. It reads a stream's record only once it has all records that
  /// were in its tables' topics before.
  ///
  /// @param results the tables that these queries write
  public Upstream readingToEnd(Set<String> tables, Set<String> results) {
    return new Upstream(queries, Set.copyOf(tables), Set.copyOf(results));
  }

  /// Whether a reader must not go beyond the [#ends].
  boolean limitsReads() {
    return !queries.isEmpty() || !merged.isEmpty();
  }

  /// The offsets up to which these partitions may be read.
  ///
  /// @param wanted whether the caller is still waiting for the result
  CompletableFuture<SortedMap<TopicPartition, Long>> ends(
      Topics topics, List<TopicPartition> partitions, BooleanSupplier wanted) {
    return topics
        .ends(partitions)
        .thenCompose(
            before -> {
              CompletableFuture<?> settled = CompletableFuture.completedFuture(true);
              for (String query : queries) {
                String group = Job.group(query);
                settled =
                    settled
                        .thenCompose(_ -> topics.committed(group))
                        .thenCompose(
                            offsets -> endsOfExisting(topics, List.copyOf(offsets.keySet())))
                        .thenCompose(ends -> reached(topics, group, ends, wanted));
              }
              return settled
                  .thenCompose(
                      _ ->
                          topics.ends(
                              partitions.stream()
                                  .filter(each -> merged.contains(each.topic()))
                                  .toList()))
                  .thenApply(
                      after -> {
                        SortedMap<TopicPartition, Long> ends = new TreeMap<>(before);
                        ends.putAll(after);
                        return ends;
                      });
            });
  }

  /// Leaves out the partitions of deleted topics, and fails for any other reason.
  static CompletableFuture<SortedMap<TopicPartition, Long>> endsOfExisting(
      Topics topics, List<TopicPartition> partitions) {
    List<String> names = partitions.stream().map(TopicPartition::topic).distinct().toList();
    return topics
        .ends(partitions)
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

  /// A query without offsets was terminated, and is not waited for.
  private static CompletableFuture<Boolean> reached(
      Topics topics, String group, Map<TopicPartition, Long> ends, BooleanSupplier wanted) {
    var reached = new CompletableFuture<Boolean>();
    new Runnable() {
      @Override
      public void run() {
        var _ =
            topics
                .committed(group)
                .whenComplete(
                    (offsets, failure) -> {
                      if (failure != null) {
                        reached.completeExceptionally(failure);
                      } else if (!wanted.getAsBoolean()
                          || offsets.entrySet().stream()
                              .allMatch(
                                  each ->
                                      each.getValue() >= ends.getOrDefault(each.getKey(), 0L))) {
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
}
