package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.FormerIds;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.BatchStream;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.metadata.image.StandbyState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The comparison of a rejoining cluster's topic with the source's topic of that name.
///
/// @param atSource null if the source has no such topic
/// @param ends the end offsets of the topic's partitions
/// @param commonEnds up to where each partition has the source's batches
/// @param stableEnds up to where both have also committed the same transactions
/// @param isRelated whether one of the topics was copied from the other, or both from a third
/// @param isAtPromotion whether the source's topic was promoted from this one at exactly its ends
public record TopicDivergence(
    TopicDefinition topic,
    @Nullable TopicDefinition atSource,
    List<Long> ends,
    List<Long> commonEnds,
    List<Long> stableEnds,
    boolean isRelated,
    boolean hasDiverged,
    boolean isAtPromotion) {

  private static final long FIRST_WINDOW = 64;

  /// @param isOfSwitch whether the source has just copied everything, so that its start offsets can
  ///   only lag
  static List<TopicDivergence> of(
      Endpoint cluster,
      SortedMap<String, TopicDefinition> topics,
      Endpoint source,
      SortedMap<String, TopicDefinition> atSource,
      boolean isOfSwitch) {
    List<TopicPartition> own = TopicDefinition.partitionsOf(topics.values());
    List<TopicPartition> shared =
        TopicDefinition.partitionsOf(atSource.values()).stream()
            .filter(each -> topics.containsKey(each.topic()))
            .toList();
    var logs =
        new Logs(
            new Side(cluster, topics, cluster.startOffsets(own), cluster.endOffsets(own)),
            new Side(source, atSource, source.startOffsets(shared), source.endOffsets(shared)),
            cluster.stableOffsets(own),
            source.purgedOffsets(shared),
            isOfSwitch);
    Map<TopicPartition, Fork> forks = new HashMap<>();
    for (TopicDefinition topic : topics.values()) {
      if (atSource.get(topic.name()) instanceof TopicDefinition original) {
        List<Fork> all = Fork.of(topic, original);
        IntStream.range(0, all.size())
            .forEach(i -> forks.put(new TopicPartition(topic.name(), i), all.get(i)));
      }
    }
    Set<TopicPartition> differing = logs.withOtherLastBatches(forks);
    return topics.values().stream().map(topic -> logs.compare(topic, forks, differing)).toList();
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
      BatchStream.scan(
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

    /// The first offset of the first transaction that is open at an offset, or that offset.
    long stableOffset(TopicPartition partition, long offset) {
      Map<Long, Long> open = new HashMap<>();
      BatchStream.scan(
          cluster,
          requireNonNull(topics.get(partition.topic())),
          partition,
          new BatchStream.Range(Math.min(start(partition), offset), offset, false),
          batch -> {
            if (batch.isControl()) {
              open.remove(batch.producerId());
            } else if (batch.isTransactional() && batch.recordCount() > 0) {
              open.putIfAbsent(batch.producerId(), batch.baseOffset());
            }
          });
      return open.values().stream().min(Long::compare).orElse(offset);
    }
  }

  private record Logs(
      Side own,
      Side source,
      Map<TopicPartition, Long> stable,
      Map<TopicPartition, Long> purged,
      boolean isOfSwitch) {

    /// Up to where both logs can be equal.
    private long limit(TopicPartition partition, Fork fork) {
      return Math.min(own.end(partition), Math.min(fork.end, source.end(partition)));
    }

    /// The partitions whose last batches before their limits contradict each other. A stored fork
    /// is no proof, since either log may have lost records after the promotion.
    Set<TopicPartition> withOtherLastBatches(Map<TopicPartition, Fork> forks) {
      Map<TopicPartition, Long> comparable = new TreeMap<>();
      forks.forEach(
          (partition, fork) -> {
            if (limit(partition, fork) > Math.max(own.start(partition), source.start(partition))) {
              comparable.put(partition, limit(partition, fork));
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

    TopicDivergence compare(
        TopicDefinition topic, Map<TopicPartition, Fork> forks, Set<TopicPartition> differing) {
      TopicDefinition original = source.topics.get(topic.name());
      List<Long> ends = topic.partitions().stream().map(own::end).toList();
      if (original == null || !forks.containsKey(topic.partitions().getFirst())) {
        List<Long> none = Collections.nCopies(ends.size(), 0L);
        return new TopicDivergence(topic, original, ends, none, none, false, true, false);
      }
      boolean isMarked = !topic.config(StandbyState.DIVERGENCE).isEmpty();
      boolean hasDiverged = isMarked || topic.partitionCount() > original.partitionCount();
      boolean isAtPromotion = true;
      List<Long> common = new ArrayList<>();
      for (TopicPartition partition : topic.partitions()) {
        Fork fork = requireNonNull(forks.get(partition));
        long end = own.end(partition);
        long limit = limit(partition, fork);
        boolean mayDiffer =
            differing.contains(partition) || (isMarked && !missesTombstones(partition));
        common.add(mayDiffer ? commonEnd(partition, limit) : limit);
        hasDiverged |=
            common.getLast() < end || missesTombstones(partition) || lacksFirstRecords(partition);
        isAtPromotion &=
            end == Math.min(fork.end, source.end(partition))
                && stable.getOrDefault(partition, -1L) == end;
      }
      List<Long> stableEnds = new ArrayList<>();
      for (TopicPartition partition :
          hasDiverged ? topic.partitions() : List.<TopicPartition>of()) {
        Fork fork = requireNonNull(forks.get(partition));
        long end = common.get(partition.partition());
        stableEnds.add(end == fork.end ? fork.stableEnd : own.stableOffset(partition, end));
      }
      return new TopicDivergence(
          topic,
          original,
          ends,
          common,
          stableEnds,
          true,
          hasDiverged,
          isAtPromotion && !hasDiverged);
    }

    /// The source's groups may still need records that this cluster has deleted by itself.
    private boolean lacksFirstRecords(TopicPartition partition) {
      return !isOfSwitch && own.start(partition) > source.start(partition);
    }

    private boolean missesTombstones(TopicPartition partition) {
      long end = own.end(partition);
      return end > Math.max(own.start(partition), source.start(partition))
          && purged.getOrDefault(partition, 0L) > end;
    }

    /// Searches backwards for the last batch that both have. Without one, no record counts as sent.
    private long commonEnd(TopicPartition partition, long until) {
      long start = Math.max(own.start(partition), source.start(partition));
      for (long window = FIRST_WINDOW, end = until; end > start; end -= window, window *= 2) {
        long from = Math.max(start, end - window);
        SortedMap<Long, Fingerprint> there = source.batches(partition, from, end);
        for (Fingerprint each : own.batches(partition, from, end).reversed().values()) {
          if (there.get(each.baseOffset()) instanceof Fingerprint other && other.matches(each)) {
            return each.nextOffset();
          }
        }
      }
      return Math.min(own.start(partition), until);
    }
  }

  /// Where a promotion has separated the partitions of two topics.
  private record Fork(long end, long stableEnd) {

    /// No promotion has, or its offsets did not fit into the config. Only the batches can tell.
    static final Fork UNKNOWN = new Fork(Long.MAX_VALUE, Long.MAX_VALUE);

    /// By partition; empty if the topics have no common history.
    static List<Fork> of(TopicDefinition topic, TopicDefinition original) {
      String followed = FollowedTopics.sourceIdOf(topic);
      int count = topic.partitionCount();
      if (followed.equals(original.id())) {
        return Collections.nCopies(count, UNKNOWN);
      }
      List<Fork> there =
          of(original.formerIds(), followed.isEmpty() ? topic.id() : followed, count);
      List<Fork> here =
          followed.isEmpty() ? of(topic.formerIds(), original.id(), count) : List.of();
      if (there.isEmpty() || here.isEmpty()) {
        boolean haveOneOrigin =
            !Collections.disjoint(
                topic.formerIds().ends().keySet(), original.formerIds().ends().keySet());
        return !there.isEmpty()
            ? there
            : here.isEmpty() && haveOneOrigin ? Collections.nCopies(count, UNKNOWN) : here;
      }
      // After two promotions each names the other, and the later one has the higher offsets.
      return IntStream.range(0, count)
          .mapToObj(i -> here.get(i).end > there.get(i).end ? here.get(i) : there.get(i))
          .toList();
    }

    private static List<Fork> of(FormerIds former, String id, int count) {
      if (!(former.ends().get(id) instanceof List<Long> ends)) {
        return List.of();
      } else if (count > 1 && ends.equals(List.of(0L))) {
        return Collections.nCopies(count, UNKNOWN);
      }
      return IntStream.range(0, count)
          .mapToObj(
              i -> new Fork(i < ends.size() ? ends.get(i) : 0, former.stableEnd(id, i).orElse(0)))
          .toList();
    }
  }
}
