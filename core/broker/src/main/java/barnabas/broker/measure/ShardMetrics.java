package barnabas.broker.measure;

import barnabas.broker.counters.ApiMetrics;
import barnabas.broker.counters.TopicReads;
import barnabas.log.file.LogId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// A snapshot of the metrics of one loop. Immutable.
///
/// @param connections the open connections, by listener
/// @param requestBytes the memory of requests that are being received or are in flight
/// @param answerBytes the memory of unsent responses
/// @param topics the sums over all partitions, listed or not
/// @param partitions those that the [MetricsQuery] asks for
/// @param read the data that its connections have fetched, by topic
/// @param rates for the next query
public record ShardMetrics(
    String loop,
    SortedMap<String, Integer> connections,
    long requestBytes,
    long answerBytes,
    List<ApiMetrics> apis,
    Totals totals,
    Collection<TopicMetrics> topics,
    List<PartitionMetrics> partitions,
    Map<String, TopicReads.Read> read,
    Map<LogId, ByteRate> rates) {

  /// The numbers of a loop's partitions in each state.
  ///
  /// @param troubledLeftOut those that have a [Trouble], and are too many to be listed
  /// @param replicaLagMax in records, also of partitions that are not listed
  public record Totals(
      int partitions,
      int led,
      int offline,
      int underReplicated,
      int atMinIsr,
      int underMinIsr,
      int troubledLeftOut,
      long replicaLagMax) {}
}
