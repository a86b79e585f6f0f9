package barnabas.tools.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.FormerIds;
import barnabas.client.TopicPartition;
import barnabas.tools.transfer.BatchStream;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.TopicDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How a topic of a rejoining cluster relates to the source's topic of that name.
///
/// @param atSource null if the source has no such topic
/// @param ends the end offsets of the topic's partitions
/// @param commonEnds up to where each partition has the source's batches
/// @param stableEnds up to where both have also committed the same transactions
/// @param isAtPromotion whether the source's topic was promoted from this one at exactly its ends
record TopicDivergence(
    TopicDefinition topic,
    @Nullable TopicDefinition atSource,
    List<Long> ends,
    List<Long> commonEnds,
    List<Long> stableEnds,
    boolean hasDiverged,
    boolean isAtPromotion) {

  private static final long FIRST_WINDOW = 64;

  static List<TopicDivergence> of(
      Endpoint cluster,
      SortedMap<String, TopicDefinition> topics,
      Endpoint source,
      SortedMap<String, TopicDefinition> atSource) {
    List<TopicPartition> own = TopicDefinition.partitionsOf(topics.values());
    List<TopicPartition> shared =
        TopicDefinition.partitionsOf(atSource.values()).stream()
            .filter(each -> topics.containsKey(each.topic()))
            .toList();
    var logs =
        new Logs(
            new Side(cluster, topics, cluster.startOffsets(own), cluster.endOffsets(own)),
            new Side(source, atSource, source.startOffsets(shared), source.endOffsets(shared)),
            source.purgedOffsets(shared));
    Set<TopicPartition> differing = logs.withOtherLastBatches();
    return topics.values().stream().map(topic -> logs.compare(topic, differing)).toList();
  }

  private record Side(
      Endpoint cluster,
      Map<String, TopicDefinition> topics,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends) {

    long start(TopicPartition partition) {
      return starts.getOrDefault(partition, 0L);
    }

    long end(TopicPartition partition) {
      return ends.getOrDefault(partition, 0L);
    }

    /// The whole batches in a range, by their first offsets.
    SortedMap<Long, Fingerprint> batches(TopicPartition partition, long from, long until) {
      SortedMap<Long, Fingerprint> found = new TreeMap<>();
      UnsentRecords.scan(
          cluster,
          requireNonNull(topics.get(partition.topic())),
          partition,
          new BatchStream.Range(from, until, false),
          batch -> {
            if (Fingerprint.isWhole(batch)) {
              found.put(batch.baseOffset(), Fingerprint.of(batch));
            }
          });
      return found;
    }
  }

  private record Logs(Side own, Side source, Map<TopicPartition, Long> purged) {

    /// The partitions whose last batch the source contradicts.
    Set<TopicPartition> withOtherLastBatches() {
      Map<TopicPartition, Long> comparable = new TreeMap<>();
      own.ends.forEach(
          (partition, end) -> {
            if (end > Math.max(own.start(partition), source.start(partition))
                && end <= source.end(partition)) {
              comparable.put(partition, end);
            }
          });
      var here = Fingerprint.ofLastBatches(own.cluster, comparable, own.topics);
      var there = Fingerprint.ofLastBatches(source.cluster, comparable, source.topics);
      here.entrySet()
          .removeIf(
              each ->
                  !(there.get(each.getKey()) instanceof Fingerprint other
                      && other.contradicts(each.getValue())));
      return here.keySet();
    }

    TopicDivergence compare(TopicDefinition topic, Set<TopicPartition> differing) {
      List<Long> ends = topic.partitions().stream().map(own::end).toList();
      TopicDefinition original = source.topics.get(topic.name());
      List<Long> common = new ArrayList<>();
      List<Long> stable = new ArrayList<>();
      boolean isRelated = false;
      boolean hasDiverged = original == null || topic.partitionCount() > original.partitionCount();
      boolean isAtPromotion = true;
      for (TopicPartition partition : topic.partitions()) {
        long end = own.end(partition);
        Fork fork = original == null ? null : Fork.of(topic, original, partition.partition());
        isRelated |= fork != null;
        long limit = fork == null ? 0 : Math.min(fork.end, source.end(partition));
        boolean hasOthers = fork != null && end <= limit && differing.contains(partition);
        boolean mayHaveOthers = fork != null && end > limit && fork.end > limit;
        common.add(
            hasOthers || mayHaveOthers
                ? commonEnd(partition, Math.min(end, limit))
                : Math.min(end, limit));
        stable.add(fork == null ? 0 : Math.min(fork.stableEnd, common.getLast()));
        hasDiverged |= common.getLast() < end || missesTombstones(partition);
        isAtPromotion &= fork != null && fork.end == end && fork.stableEnd == end;
      }
      hasDiverged |= !isRelated;
      return new TopicDivergence(
          topic, original, ends, common, stable, hasDiverged, isAtPromotion && !hasDiverged);
    }

    private boolean missesTombstones(TopicPartition partition) {
      long end = own.end(partition);
      return end > Math.max(own.start(partition), source.start(partition))
          && purged.getOrDefault(partition, 0L) > end;
    }

    /// Searches backwards for the last batch that both have.
    private long commonEnd(TopicPartition partition, long until) {
      long start = Math.max(own.start(partition), source.start(partition));
      for (long window = FIRST_WINDOW, end = until; end > start; end -= window, window *= 2) {
        long from = Math.max(start, end - window);
        SortedMap<Long, Fingerprint> there = source.batches(partition, from, end);
        for (Fingerprint each : own.batches(partition, from, end).reversed().values()) {
          if (there.get(each.baseOffset()) instanceof Fingerprint other
              && !other.contradicts(each)) {
            return each.nextOffset();
          }
        }
      }
      return Math.min(start, until);
    }
  }

  /// Where a promotion has separated the partitions of two topics.
  private record Fork(long end, long stableEnd) {

    /// Null if the topics have no common history.
    static @Nullable Fork of(TopicDefinition topic, TopicDefinition original, int index) {
      String followed = FollowedTopics.sourceIdOf(topic);
      if (followed.equals(original.id())) {
        return new Fork(Long.MAX_VALUE, Long.MAX_VALUE);
      }
      Fork there = of(original.formerIds(), followed.isEmpty() ? topic.id() : followed, index);
      Fork here = followed.isEmpty() ? of(topic.formerIds(), original.id(), index) : null;
      // After two promotions each names the other, and the later one has the higher offsets.
      return there == null || (here != null && here.end > there.end) ? here : there;
    }

    private static @Nullable Fork of(FormerIds former, String id, int index) {
      return former.ends().get(id) instanceof List<Long> ends
          ? new Fork(
              index < ends.size() ? ends.get(index) : 0, former.stableEnd(id, index).orElse(0))
          : null;
    }
  }
}
