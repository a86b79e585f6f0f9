package barnabas.copy.standby;

import barnabas.admin.text.Counts;
import barnabas.client.CopyAdmin;
import barnabas.client.StandbyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.Appends;
import barnabas.copy.state.GroupUpdates;
import barnabas.metadata.schema.StagedBatches;
import barnabas.metadata.schema.StagedGroup;
import barnabas.metadata.schema.StagedPoint;
import barnabas.record.RecordBatch;
import barnabas.record.RecordBatches;
import barnabas.wire.ImportCommitsRequest.ImportedCommit;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Applies a stored point to the standby. It needs no source, and may be repeated: the copier, a
/// restarted copier, a promotion and a rejoin all use it.
///
/// @param topics all of the standby, by name
record PointReplay(
    Staging staging, Staging.Stored stored, SortedMap<String, TopicDefinition> topics) {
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

  /// @param refusedGroups the reason for each group that has refused its offsets
  record Result(List<String> refusedSettings, SortedMap<String, String> refusedGroups) {
    static final Result NONE = new Result(List.of(), Collections.emptySortedMap());
  }

  /// Topics by each id that a point may use: that of their source, or their own. A promotion moves
  /// the source's id among the former ones.
  static Map<Uuid, TopicDefinition> byId(Collection<TopicDefinition> topics) {
    Map<Uuid, TopicDefinition> all = new HashMap<>();
    for (TopicDefinition topic : topics) {
      all.put(topic.topicId(), topic);
      if (TOPIC_ID.matcher(originOf(topic)).matches()) {
        all.putIfAbsent(Uuid.parse(originOf(topic)), topic);
      }
    }
    return all;
  }

  /// The id of the topic that a topic follows, or has followed until a promotion; else empty.
  static String originOf(TopicDefinition topic) {
    String sourceId = Site.sourceIdOf(topic);
    return sourceId.isEmpty()
        ? topic.formerIds().ends().keySet().stream().findFirst().orElse("")
        : sourceId;
  }

  /// @param wanted the partitions whose batches are appended.
  Result apply(Claim claim, Predicate<TopicPartition> wanted) {
    MetadataChanges.Result changed = MetadataChanges.of(stored.point()).apply(claim, topics);
    var after = new PointReplay(staging, stored, changed.topics());
    return new Result(
        changed.refusals(), after.updateGroups(claim, after.appendBatches(claim, wanted)));
  }

  /// The second step of [#apply], for topics that are changed already.
  ///
  /// @return the other entries
  List<StagedGroup> appendBatches(Claim claim, Predicate<TopicPartition> wanted) {
    var appends = new Appends(claim.endpoint());
    List<StagedGroup> groups =
        read(
            (topic, staged) -> {
              var to = new TopicPartition(topic.name(), staged.partition());
              if (wanted.test(to)) {
                appends.add(
                    to,
                    new CopyAdmin.Batches(
                        topic.topicId(),
                        staged.offset(),
                        staged.logStartOffset(),
                        staged.batches()));
              }
            });
    appends.flush();
    return groups;
  }

  /// The last step of [#apply].
  SortedMap<String, String> updateGroups(Claim claim, List<StagedGroup> entries) {
    List<ImportedCommit> commits =
        entries.stream()
            .flatMap(each -> each.lastCommits().stream())
            .map(
                each ->
                    new ImportedCommit(
                        each.transactionalId(), each.producerId(), each.producerEpoch()))
            .toList();
    claim
        .endpoint()
        .<Boolean>ask((one, reply) -> new StandbyAdmin(one).importCommits(commits, reply));
    Map<Uuid, TopicDefinition> byId = byId(topics.values());
    // A former primary has the only offsets in the topics that were never selected.
    return new GroupUpdates(claim.endpoint(), uncovered())
        .apply(
            entries.stream()
                .filter(each -> each.lastCommits().isEmpty())
                .map(each -> FollowedGroups.changeOf(each, byId))
                .toList());
  }

  /// Reads all entries, and changes nothing. A partition that is unavailable counts as complete.
  Preview preview(Endpoint standby) {
    Set<TopicPartition> unavailable = Site.unwritable(standby);
    Map<TopicPartition, Long> ends =
        standby.endOffsets(
            TopicDefinition.partitionsOf(topics.values()).stream()
                .filter(each -> !unavailable.contains(each))
                .toList());
    List<StagedGroup> groups =
        read(
            (topic, staged) ->
                ends.compute(
                    new TopicPartition(topic.name(), staged.partition()),
                    (_, end) -> endAfter(staged, end == null ? 0 : end)));
    Map<Uuid, TopicDefinition> byId = byId(topics.values());
    int missing = 0;
    SortedSet<TopicPartition> incomplete = new TreeSet<>();
    for (StagedPoint.CoveredTopic covered : stored.point().topics()) {
      if (byId.get(covered.topicId()) instanceof TopicDefinition topic) {
        for (int index = 0; index < covered.endOffsets().size(); index++) {
          var partition = new TopicPartition(topic.name(), index);
          if (!unavailable.contains(partition)
              && ends.getOrDefault(partition, 0L) < covered.endOffsets().get(index)) {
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
  SortedSet<String> uncovered() {
    Map<Uuid, TopicDefinition> byId = byId(topics.values());
    SortedSet<String> names = new TreeSet<>(topics.keySet());
    Stream.concat(
            stored.point().topics().stream().map(StagedPoint.CoveredTopic::topicId),
            stored.point().deletions().stream())
        .flatMap(id -> Stream.ofNullable(byId.get(id)))
        .forEach(each -> names.remove(each.name()));
    return names;
  }

  /// Visits the batches of the standby's topics.
  ///
  /// @return the other entries
  private List<StagedGroup> read(BiConsumer<TopicDefinition, StagedBatches> visitor) {
    Map<Uuid, TopicDefinition> byId = byId(topics.values());
    List<StagedGroup> groups = new ArrayList<>();
    staging.readEntries(
        stored,
        entry -> {
          if (entry instanceof StagedGroup group) {
            groups.add(group);
          } else if (entry instanceof StagedBatches staged
              && byId.get(staged.topicId()) instanceof TopicDefinition topic) {
            visitor.accept(topic, staged);
          }
        });
    return groups;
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
