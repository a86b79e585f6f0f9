package barnabas.coordinator.hold;

import barnabas.coordinator.assignment.TopicCatalogue;
import barnabas.coordinator.assignment.TopicCatalogue.TopicInfo;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponseGroup;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponsePartitions;
import barnabas.wire.OffsetFetchResponse.OffsetFetchResponseTopics;
import barnabas.world.Countdown;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Completes the answer to an OffsetFetch of a group that a topic names as its hold: a partition
/// without a committed offset gets its log start offset. With `auto.offset.reset=latest`, the
/// consumer would otherwise skip the records that were kept for it. Used on the coordinator's loop.
public record FirstOffsets(TopicCatalogue topics, HeldOffsets held) {

  public void complete(OffsetFetchResponseGroup group, Consumer<OffsetFetchResponseGroup> answer) {
    List<OffsetFetchResponseTopics> all = new ArrayList<>(group.topics());
    var calls = new Countdown(all.size(), () -> answer.accept(group.withTopics(all)));
    Runnable retry =
        () ->
            answer.accept(
                group
                    .withTopics(List.of())
                    .withErrorCode(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()));
    for (int i = 0; i < all.size() && !calls.hasFailed(); i++) {
      OffsetFetchResponseTopics asked = all.get(i);
      if (topics.named(asked.name()) instanceof TopicInfo topic
          && topics.namesHold(topic.name(), group.groupId())
          && withoutOffset(asked, topic) instanceof SortedSet<Integer> missing
          && !missing.isEmpty()) {
        int index = i;
        held.findStartOffsets(
            group.groupId(),
            topic,
            missing,
            starts -> {
              if (starts.keySet().containsAll(missing)) {
                all.set(index, with(asked, starts));
                calls.arrived();
              } else {
                calls.fail(retry);
              }
            },
            () -> calls.fail(retry));
      } else {
        calls.arrived();
      }
    }
  }

  private static SortedSet<Integer> withoutOffset(
      OffsetFetchResponseTopics asked, TopicInfo topic) {
    SortedSet<Integer> missing = new TreeSet<>();
    for (OffsetFetchResponsePartitions each : asked.partitions()) {
      int index = each.partitionIndex();
      if (each.committedOffset() < 0
          && each.errorCode() == 0
          && index >= 0
          && index < topic.partitions()) {
        missing.add(index);
      }
    }
    return missing;
  }

  private static OffsetFetchResponseTopics with(
      OffsetFetchResponseTopics asked, Map<Integer, Long> starts) {
    return asked.withPartitions(
        asked.partitions().stream()
            .map(
                each ->
                    each.withCommittedOffset(
                        starts.getOrDefault(each.partitionIndex(), each.committedOffset())))
            .toList());
  }
}
