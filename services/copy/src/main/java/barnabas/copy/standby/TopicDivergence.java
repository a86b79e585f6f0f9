package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.FormerIds;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.BatchStream;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.Comparison;
import barnabas.copy.log.Histories;
import barnabas.copy.log.LogView;
import barnabas.metadata.image.StandbyState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The comparison of a rejoining cluster's topic with the source's topic of that name.
///
/// @param atSource null if the source has no such topic
/// @param commonEnds up to where each partition has the source's batches
/// @param stableEnds up to where both have also committed the same transactions; empty unless it
///   has diverged
/// @param isRelated whether one of the topics was copied from the other, or both from a third
/// @param deletedOffsets how many offsets after the common ends this cluster has deleted already
public record TopicDivergence(
    TopicDefinition topic,
    @Nullable TopicDefinition atSource,
    List<Long> commonEnds,
    List<Long> stableEnds,
    boolean isRelated,
    boolean hasDiverged,
    long deletedOffsets) {
  /// @param isOfSwitch whether the source has just copied everything, so that its start offsets can
  ///   only lag
  static List<TopicDivergence> of(Histories.Side own, Histories.Side source, boolean isOfSwitch) {
    Map<TopicPartition, Fork> forks = new TreeMap<>();
    for (TopicDefinition topic : own.topics().values()) {
      if (source.topics().get(topic.name()) instanceof TopicDefinition original) {
        List<Fork> all = Fork.of(topic, original);
        IntStream.range(0, Math.min(all.size(), original.partitionCount()))
            .forEach(i -> forks.put(new TopicPartition(topic.name(), i), all.get(i)));
      }
    }
    Map<TopicPartition, LogView> here =
        LogView.of(
            own.cluster(), own.topics(), TopicDefinition.partitionsOf(own.topics().values()));
    Map<TopicPartition, LogView> there =
        LogView.of(source.cluster(), source.topics(), forks.keySet());
    // A stored fork is no proof, since either log may have lost records after the promotion.
    Map<TopicPartition, Histories.Tail> tails = new TreeMap<>();
    forks.forEach(
        (partition, fork) -> {
          LogView copy = requireNonNull(here.get(partition));
          LogView original = requireNonNull(there.get(partition));
          long limit = Math.min(fork.end, Math.min(copy.endOffset(), original.endOffset()));
          tails.put(
              partition,
              new Histories.Tail(
                  limit <= Math.max(copy.startOffset(), original.startOffset()) ? limit : 0,
                  limit));
        });
    Map<TopicPartition, Long> purged = source.cluster().purgedOffsets(forks.keySet());
    Map<TopicPartition, Part> parts = new HashMap<>();
    Histories.compare(source, own, tails)
        .forEach(
            (partition, comparison) ->
                parts.put(
                    partition,
                    Part.of(
                        requireNonNull(here.get(partition)),
                        requireNonNull(there.get(partition)),
                        comparison,
                        requireNonNull(forks.get(partition)),
                        requireNonNull(tails.get(partition)).end(),
                        purged.getOrDefault(partition, 0L),
                        isOfSwitch)));
    return own.topics().values().stream()
        .map(
            topic ->
                of(
                    own.cluster(),
                    topic,
                    source.topics().get(topic.name()),
                    topic.partitions().stream()
                        .map(
                            each ->
                                parts.getOrDefault(
                                    each,
                                    new Part(
                                        0, 0, true, requireNonNull(here.get(each)).startOffset())))
                        .toList(),
                    parts.containsKey(topic.partitions().getFirst())))
        .toList();
  }

  private static TopicDivergence of(
      Endpoint cluster,
      TopicDefinition topic,
      @Nullable TopicDefinition original,
      List<Part> parts,
      boolean isRelated) {
    boolean hasDiverged =
        !topic.config(StandbyState.DIVERGENCE).isEmpty()
            || parts.stream().anyMatch(Part::hasDiverged);
    List<Long> stable = new ArrayList<>();
    for (TopicPartition each : hasDiverged ? topic.partitions() : List.<TopicPartition>of()) {
      Part part = parts.get(each.partition());
      stable.add(
          part.stableEnd >= 0
              ? part.stableEnd
              : stableOffset(
                  cluster,
                  topic,
                  each,
                  Math.min(part.startOffset, part.commonEnd),
                  part.commonEnd));
    }
    return new TopicDivergence(
        topic,
        original,
        parts.stream().map(Part::commonEnd).toList(),
        stable,
        isRelated,
        hasDiverged,
        parts.stream().mapToLong(each -> Math.max(0, each.startOffset - each.commonEnd)).sum());
  }

  /// The first offset of the first transaction that is open at an offset, or that offset.
  private static long stableOffset(
      Endpoint cluster, TopicDefinition topic, TopicPartition partition, long start, long offset) {
    Map<Long, Long> open = new HashMap<>();
    BatchStream.scan(
        cluster,
        topic,
        partition,
        new BatchStream.Range(start, offset, false),
        batch -> {
          if (batch.isControl()) {
            open.remove(batch.producerId());
          } else if (batch.isTransactional() && batch.recordCount() > 0) {
            open.putIfAbsent(batch.producerId(), batch.baseOffset());
          }
        });
    return open.values().stream().min(Long::compare).orElse(offset);
  }

  /// The result for one partition.
  ///
  /// @param stableEnd -1 unless a promotion has stored it
  private record Part(long commonEnd, long stableEnd, boolean hasDiverged, long startOffset) {

    /// @param limit up to where both logs can be equal
    static Part of(
        LogView own,
        LogView source,
        Comparison comparison,
        Fork fork,
        long limit,
        long purgedOffset,
        boolean isOfSwitch) {
      boolean missesTombstones =
          limit > Math.max(own.startOffset(), source.startOffset()) && purgedOffset > limit;
      // The source's groups may still need records that this cluster has deleted by itself.
      boolean lacksFirstRecords = !isOfSwitch && own.startOffset() > source.startOffset();
      // A record whose tombstone is gone was sent, and loading it would undo its deletion.
      long end =
          missesTombstones && comparison.result() == Comparison.Result.UNKNOWN
              ? limit
              : comparison.commonEnd();
      return new Part(
          end,
          end == fork.end ? fork.stableEnd : -1,
          !comparison.isEqual() || end < own.endOffset() || missesTombstones || lacksFirstRecords,
          own.startOffset());
    }
  }

  /// The offsets at which a promotion has separated the partitions of two topics.
  private record Fork(long end, long stableEnd) {

    /// No promotion has, or its offsets did not fit into the config. Only the batches can tell.
    static final Fork UNKNOWN = new Fork(Long.MAX_VALUE, Long.MAX_VALUE);

    /// By partition; empty if the topics have no common history.
    static List<Fork> of(TopicDefinition topic, TopicDefinition original) {
      String followed = Site.sourceIdOf(topic);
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
