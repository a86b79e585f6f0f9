package barnabas.copy.backup;

import static java.util.Objects.requireNonNull;

import barnabas.client.ShareAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.Report;
import barnabas.copy.state.ClusterSettings;
import barnabas.copy.state.GroupOffsets;
import barnabas.copy.state.KeptGroups;
import barnabas.wire.AlterShareGroupOffsetsRequest.BackedUpState;
import barnabas.wire.AlterShareGroupOffsetsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Restores the offsets of groups, and the state of queues.
///
/// @param ends the end offsets of the restored partitions
/// @param findsEpochs whether the offsets get leader epochs, at one request for each earlier epoch
public record GroupRestore(
    Endpoint target,
    OffsetReplay replay,
    Map<TopicPartition, Long> ends,
    boolean findsEpochs,
    Report report) {
  /// @param settings those of the backup
  /// @param isWhole whether all topics are restored
  /// @return the number of groups
  public long run(ClusterSettings settings, KeptGroups kept, boolean isWhole) {
    List<GroupOffsets> groups =
        replay.groups().stream()
            .map(group -> group.within(ends))
            .filter(group -> !group.offsets().isEmpty() && !kept.has(group.group()))
            .toList();
    configureNewQueues(groups, settings, isWhole);
    List<String> refused = new ArrayList<>();
    for (GroupOffsets group : groups) {
      if (!group.commitTo(target, findsEpochs, report)) {
        refused.add(group.group());
      } else if (group.isQueue()) {
        group
            .offsets()
            .forEach((partition, start) -> restoreQueue(group.group(), partition, start.offset()));
      }
    }
    kept.require(refused);
    SortedSet<String> without = replay.groupsWithoutOffsets(ends.keySet());
    if (!without.isEmpty()) {
      report.note(
          "these groups lack offsets for that time, and follow their auto.offset.reset: "
              + Names.list(without));
    }
    return groups.size();
  }

  /// Without its configs, a queue would drop its waiting dead letters, and lose the order of its
  /// keys. One that has no offsets yet would skip all restored records.
  private void configureNewQueues(
      List<GroupOffsets> groups, ClusterSettings settings, boolean isWhole) {
    Set<String> restored =
        groups.stream()
            .filter(GroupOffsets::isQueue)
            .map(GroupOffsets::group)
            .collect(Collectors.toSet());
    SortedMap<String, SortedMap<String, String>> configs = new TreeMap<>();
    settings
        .groupConfigs()
        .forEach(
            (group, own) -> {
              if (restored.contains(group)
                  || (isWhole
                      && own.keySet().stream()
                          .anyMatch(
                              key -> key.startsWith("share.") || key.startsWith("errors.")))) {
                configs.put(group, own);
              }
            });
    if (!configs.isEmpty()) {
      GroupOffsets.groupsOf(target).forEach(present -> configs.remove(present.groupId()));
      new ClusterSettings(List.of(), List.of(), configs)
          .withoutKeysOf(ClusterSettings.of(target, report::note))
          .addTo(target, (message, _) -> report.note(message));
    }
  }

  private void restoreQueue(String group, TopicPartition partition, long startOffset) {
    BackedUpState state = replay.queue(group, partition).upTo(requireNonNull(ends.get(partition)));
    String repeats =
        "queue " + group + " gets all records from its first unfinished one on, since ";
    if (state == null) {
      report.note(repeats + "compaction has removed its state of that time");
      return;
    }
    AlterShareGroupOffsetsResponse response =
        target.ask(
            (one, reply) ->
                new ShareAdmin(one)
                    .restore(
                        group, Map.of(partition, startOffset), Map.of(partition, state), reply));
    if (!response.restored()) {
      report.note(repeats + "its coordinator runs release 0.3");
    }
  }
}
