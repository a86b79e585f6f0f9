package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.OpenTransactions;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.schema.StagedPoint;
import barnabas.wire.Uuid;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Ends the copy in the partitions of a standby that is promoted. Each step can be repeated.
///
/// A partition that can't commit an append stays *pending*: its topic's config lists it, and it
/// refuses clients until a later run has finished it.
///
/// @param last null if there is no point
/// @param topics all of the cluster, as the point has left them
record PartitionPromotion(
    Claim claim, @Nullable LastPoint last, SortedMap<String, TopicDefinition> topics) {
  /// Those of some topics.
  static SortedSet<TopicPartition> pendingOf(Collection<TopicDefinition> topics) {
    SortedSet<TopicPartition> all = new TreeSet<>();
    for (TopicDefinition topic : topics) {
      ConfigRange.elements(topic.config(StandbyState.PENDING_PARTITIONS))
          .forEach(index -> all.add(new TopicPartition(topic.name(), Integer.parseInt(index))));
    }
    return all;
  }

  /// @param due the partitions that are not finished
  /// @param leavesGap false if the source is known to have no further records
  Promotion.Outcome run(Collection<TopicPartition> due, boolean leavesGap) {
    Endpoint standby = claim.endpoint();
    SortedSet<TopicPartition> unavailable = Site.unwritable(standby);
    Set<TopicPartition> ready =
        due.stream().filter(each -> !unavailable.contains(each)).collect(Collectors.toSet());
    if (last instanceof LastPoint.Readable read) {
      new PointReplay(read.replay().staging(), read.replay().stored(), topics)
          .appendBatches(
              claim, each -> ready.contains(each) && !read.preview().incomplete().contains(each));
    }
    SortedMap<TopicPartition, Long> ends = claim.fence(topics.values(), ready::contains);
    var open = LastPoint.openTransactions(last, standby, topics, ends);
    Map<String, List<Long>> pointEnds = pointEnds();
    SortedSet<TopicPartition> pending =
        due.stream()
            .filter(
                each ->
                    !ready.contains(each)
                        && (pointEnds.containsKey(each.topic())
                            || !Site.sourceIdOf(topicOf(each)).isEmpty()
                            || isPending(each)))
            .collect(Collectors.toCollection(TreeSet::new));
    rememberEnds(ends, pointEnds, open, pending);
    SortedMap<TopicPartition, Long> ended = open.end(standby, ends, standby.wallMs());
    Invariant.check(
        LastPoint.openTransactions(null, standby, topics, ended).open().isEmpty(),
        "no transaction may stay open without a coordinator",
        claim.state());
    if (leavesGap) {
      OffsetGap.leave(claim, topics, ended, each -> endOf(each, pointEnds.get(each.topic())));
    }
    SortedMap<String, SortedMap<String, @Nullable String>> opened = new TreeMap<>();
    pendingOf(topics.values())
        .forEach(
            each ->
                opened.computeIfAbsent(
                    each.topic(), _ -> listing(topicOf(each), pending::contains)));
    standby.configure(opened);
    return new Promotion.Outcome(open.partitionsWithAborts(), pending);
  }

  /// Stores up to where each topic equals its source, for dead letters, queries, tables and the
  /// rejoin. A pending partition has the point's end until it is finished.
  private void rememberEnds(
      Map<TopicPartition, Long> ends,
      Map<String, List<Long>> pointEnds,
      OpenTransactions open,
      Set<TopicPartition> pending) {
    SortedMap<String, SortedMap<String, @Nullable String>> changes = new TreeMap<>();
    for (TopicDefinition topic : topics.values()) {
      boolean follows = !Site.sourceIdOf(topic).isEmpty();
      Set<TopicPartition> wasPending = pendingOf(List.of(topic));
      if (!follows
          && wasPending.isEmpty()
          && topic.partitions().stream().noneMatch(pending::contains)) {
        continue;
      }
      String origin = PointReplay.originOf(topic);
      List<Long> atPoint = pointEnds.get(topic.name());
      List<Long> known = follows ? atPoint : topic.formerIds().ends().get(origin);
      List<Long> copied = new ArrayList<>();
      List<Long> stable = new ArrayList<>();
      for (TopicPartition each : topic.partitions()) {

        long end =
            ends.get(each) instanceof Long now
                    && (follows
                        || (wasPending.contains(each)
                            && !OffsetGap.endsAt(now, endOf(each, atPoint))))
                ? now
                : endOf(each, known);
        copied.add(end);
        stable.add(open.firstAborted(each).orElse(end));
      }
      SortedMap<String, @Nullable String> change =
          listing(topic, each -> pending.contains(each) || wasPending.contains(each));
      change.put(StandbyState.SOURCE_TOPIC_ID, null);
      change.put(StandbyState.DIVERGENCE, null);
      change.put(TopicSettings.FORMER_IDS, topic.formerIds().configOfCopy(origin, copied, stable));
      changes.put(topic.name(), change);
    }
    claim.endpoint().configure(changes);
  }

  /// @param ends of the partition's topic, which may have had fewer partitions
  private static long endOf(TopicPartition partition, @Nullable List<Long> ends) {
    return ends != null && partition.partition() < ends.size()
        ? ends.get(partition.partition())
        : 0;
  }

  /// The change of a topic's list of pending partitions. Release 0.5 does not know the config.
  private static SortedMap<String, @Nullable String> listing(
      TopicDefinition topic, Predicate<TopicPartition> isPending) {
    String list =
        topic.partitions().stream()
            .filter(isPending)
            .map(each -> String.valueOf(each.partition()))
            .collect(Collectors.joining(","));
    SortedMap<String, @Nullable String> change = new TreeMap<>();
    if (!list.equals(topic.config(StandbyState.PENDING_PARTITIONS))) {
      change.put(StandbyState.PENDING_PARTITIONS, list.isEmpty() ? null : list);
    }
    return change;
  }

  private Map<String, List<Long>> pointEnds() {
    Map<Uuid, TopicDefinition> byId = PointReplay.byId(topics.values());
    Map<String, List<Long>> all = new HashMap<>();
    for (StagedPoint.CoveredTopic each :
        (last == null ? StagedPoint.DEFAULT : last.point()).topics()) {
      if (byId.get(each.topicId()) instanceof TopicDefinition topic) {
        all.put(topic.name(), each.endOffsets());
      }
    }
    return all;
  }

  private boolean isPending(TopicPartition partition) {
    return pendingOf(List.of(topicOf(partition))).contains(partition);
  }

  private TopicDefinition topicOf(TopicPartition partition) {
    return requireNonNull(topics.get(partition.topic()));
  }
}
