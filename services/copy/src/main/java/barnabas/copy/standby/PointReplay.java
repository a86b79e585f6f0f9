package barnabas.copy.standby;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.Counts;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.state.TargetTopics;
import barnabas.metadata.schema.StagedBatches;
import barnabas.metadata.schema.StagedGroup;
import barnabas.metadata.schema.StagedPoint;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.Uuid;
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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Applies a stored point to the standby. It needs no source, and may be repeated: the copier, a
/// restarted copier, a promotion and a rejoin all use it.
///
/// @param topics all of the standby
record PointReplay(Staging staging, Staging.Stored stored, Collection<TopicDefinition> topics) {

  private static final Pattern TOPIC_ID = Pattern.compile("[\\w-]{22}");

  /// The effect that the point's entries would have.
  ///
  /// @param missingTopics the number of the point's topics that this user does not find
  /// @param incomplete the partitions that would end before the point, as after an unclean election
  ///   in the standby itself
  /// @param groups those whose offsets would be set
  record Preview(
      int missingTopics, SortedSet<TopicPartition> incomplete, List<StagedGroup> groups) {

    /// Empty if the point can be applied whole.
    String fault() {
      if (missingTopics > 0) {
        return "this user does not find %s of the last point"
            .formatted(Counts.of(missingTopics, "topic"));
      }
      return incomplete.isEmpty()
          ? ""
          : "the standby has lost records of " + Names.list(incomplete);
    }
  }

  /// @param topics all of the standby afterwards
  /// @param refusedGroups the reason for each group that has refused its offsets
  record Result(Collection<TopicDefinition> topics, SortedMap<String, String> refusedGroups) {}

  /// Topics by each id that a point may use: their own, or that of their source if the point has
  /// created them. A promotion moves the source's id among the former ones.
  static Map<Uuid, TopicDefinition> byId(Collection<TopicDefinition> topics) {
    Map<Uuid, TopicDefinition> all = new HashMap<>();
    for (TopicDefinition topic : topics) {
      all.put(topic.topicId(), topic);
      String sourceId = FollowedTopics.sourceIdOf(topic);
      if (sourceId.isEmpty()) {
        sourceId = topic.formerIds().ends().keySet().stream().findFirst().orElse("");
      }
      if (TOPIC_ID.matcher(sourceId).matches()) {
        all.putIfAbsent(Uuid.parse(sourceId), topic);
      }
    }
    return all;
  }

  /// @param skipped partitions whose entries are left out
  Result apply(Claim claim, Set<TopicPartition> skipped) {
    Collection<TopicDefinition> after = changeTopics(claim);
    Map<Uuid, TopicDefinition> byId = byId(after);
    var appends = new Appends(claim.endpoint());
    List<StagedGroup> groups = new ArrayList<>();
    staging.readEntries(
        stored,
        entry -> {
          if (entry instanceof StagedGroup group) {
            groups.add(group);
          } else if (entry instanceof StagedBatches staged
              && byId.get(staged.topicId()) instanceof TopicDefinition topic) {
            var to = new TopicPartition(topic.name(), staged.partition());
            if (!skipped.contains(to)) {
              appends.add(
                  to,
                  new CopyAdmin.Batches(
                      topic.topicId(), staged.offset(), staged.logStartOffset(), staged.batches()));
            }
          }
        });
    appends.flush();
    return new Result(
        after, new GroupUpdates(claim.endpoint(), byId, uncovered(after)).apply(groups));
  }

  /// Reads all entries, and changes nothing.
  Preview preview(Endpoint standby) {
    Map<Uuid, TopicDefinition> byId = byId(topics);
    Map<TopicPartition, Long> ends = standby.endOffsets(TopicDefinition.partitionsOf(topics));
    List<StagedGroup> groups = new ArrayList<>();
    staging.readEntries(
        stored,
        entry -> {
          if (entry instanceof StagedGroup group) {
            groups.add(group);
          } else if (entry instanceof StagedBatches staged
              && byId.get(staged.topicId()) instanceof TopicDefinition topic) {
            ends.computeIfPresent(
                new TopicPartition(topic.name(), staged.partition()),
                (_, end) -> endAfter(staged, end));
          }
        });
    int missing = 0;
    SortedSet<TopicPartition> incomplete = new TreeSet<>();
    for (StagedPoint.CoveredTopic covered : stored.point().topics()) {
      if (byId.get(covered.topicId()) instanceof TopicDefinition topic) {
        for (int index = 0; index < covered.endOffsets().size(); index++) {
          var partition = new TopicPartition(topic.name(), index);
          if (ends.getOrDefault(partition, 0L) < covered.endOffsets().get(index)) {
            incomplete.add(partition);
          }
        }
      } else if (stored.point().creations().stream()
          .noneMatch(each -> each.sourceId().equals(covered.topicId()))) {
        missing++;
      }
    }
    return new Preview(missing, incomplete, groups);
  }

  /// The names of the topics that the point neither covers nor deletes.
  SortedSet<String> uncovered(Collection<TopicDefinition> present) {
    Map<Uuid, TopicDefinition> byId = byId(present);
    SortedSet<String> names = new TreeSet<>();
    present.forEach(each -> names.add(each.name()));
    Stream.concat(
            stored.point().topics().stream().map(StagedPoint.CoveredTopic::topicId),
            stored.point().deletions().stream())
        .flatMap(id -> Stream.ofNullable(byId.get(id)))
        .forEach(each -> names.remove(each.name()));
    return names;
  }

  private Collection<TopicDefinition> changeTopics(Claim claim) {
    StagedPoint point = stored.point();
    Map<Boolean, List<TopicDefinition>> deleted =
        topics.stream()
            .collect(Collectors.partitioningBy(each -> point.deletions().contains(each.topicId())));
    claim.delete(requireNonNull(deleted.get(true)));
    List<TopicDefinition> after = new ArrayList<>(requireNonNull(deleted.get(false)));
    SortedMap<String, TopicDefinition> missing = new TreeMap<>();
    for (StagedPoint.CreatedTopic each : point.creations()) {
      SortedMap<String, String> configs = new TreeMap<>();
      each.configs().forEach(config -> configs.put(config.name(), config.value()));
      missing.put(
          each.name(),
          new TopicDefinition(
              each.name(),
              each.sourceId().toString(),
              each.partitionCount(),
              each.replicationFactor(),
              configs,
              new TreeMap<>()));
    }
    after.forEach(each -> missing.remove(each.name()));
    if (!missing.isEmpty()) {
      var target = TargetTopics.ofStandby(claim.endpoint(), claim.site().report(), 0);
      after.addAll(target.prepare(missing, Map.of(), TopicDefinition::id).values());
    }
    return after;
  }

  private static long endAfter(StagedBatches staged, long end) {
    if (staged.offset() > end) {
      return end;
    }
    long next = Math.max(end, staged.logStartOffset());
    for (RecordBatch batch : RecordBatches.in(staged.batches())) {
      next = Math.max(next, batch.nextOffset());
    }
    return next;
  }
}
