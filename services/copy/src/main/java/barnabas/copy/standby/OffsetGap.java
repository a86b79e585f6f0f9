package barnabas.copy.standby;

import static barnabas.client.FormerIds.UNUSED_OFFSETS_MIN;
import static java.util.Objects.requireNonNull;

import barnabas.admin.connection.Lookups;
import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.log.Append;
import barnabas.copy.log.Appends;
import barnabas.copy.state.GroupChange;
import barnabas.copy.state.GroupOffsets;
import barnabas.copy.state.GroupUpdates;
import barnabas.copy.state.SchemaTopic;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.StandbyState;
import barnabas.record.BatchFilter;
import barnabas.record.RecordBatch;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.ToLongFunction;

/// The offsets that a promotion leaves unused in each partition.
///
/// A consumer may have read records that the standby never got. If new records had those offsets,
/// the consumer would skip them without a sign, unless it checks leader epochs (KIP-320). Old
/// clients and applications that store their offsets elsewhere do not. After a gap, every client
/// finds them.
final class OffsetGap {

  /// The same for schemas: a running client would use a lost id that the registry has given out
  /// again.
  private static final int SCHEMA_IDS = 1_000;

  private OffsetGap() {}

  /// Whether a log ends with the gap of this promotion. Each gap ends at a round number, and one
  /// within the point is of an earlier promotion.
  static boolean endsAt(long offset, long pointEnd) {
    return offset > pointEnd && offset % UNUSED_OFFSETS_MIN == 0;
  }

  /// Appends the gaps. The topics of services need none, since their readers start with the
  /// promotion.
  static void leave(
      Claim claim,
      Map<String, TopicDefinition> topics,
      Map<TopicPartition, Long> ends,
      ToLongFunction<TopicPartition> pointEnds) {
    var appends = new Appends(claim.endpoint());
    Map<TopicPartition, Long> starts = new HashMap<>();
    ends.forEach(
        (partition, end) -> {
          Uuid id = requireNonNull(topics.get(partition.topic())).topicId();
          if (partition.equals(new TopicPartition(InternalTopic.SCHEMAS, 0))) {
            RecordBatch skip =
                new SchemaTopic(claim.endpoint(), claim.site().report())
                    .read()
                    .skippingIds(SCHEMA_IDS, end, claim.endpoint().wallMs());
            appends.add(partition, new Append(end, 0, List.of(skip)).to(id));
          } else if (StandbyState.Order.of(partition.topic()) == StandbyState.Order.RECORDS
              && !endsAt(end, pointEnds.applyAsLong(partition))) {
            starts.put(partition, end);
            appends.add(
                partition,
                new Append(
                        end,
                        0,
                        List.of(BatchFilter.placeholder(end, after(end) - 1, 0, RecordBatch.NONE)))
                    .to(id));
          }
        });
    appends.flush();
    moveGroups(claim.endpoint(), starts);
  }

  private static long after(long end) {
    return (end / UNUSED_OFFSETS_MIN + 2) * UNUSED_OFFSETS_MIN;
  }

  /// A group that has read everything would show the gap as its lag until the next record. A group
  /// that refuses, as one with members does, keeps a position that is just as right.
  private static void moveGroups(Endpoint cluster, Map<TopicPartition, Long> starts) {
    List<ListGroupsResponse.ListedGroup> groups =
        cluster.ask((one, reply) -> one.groups().list(reply));
    List<GroupChange> changes = new ArrayList<>();
    var _ =
        cluster.<String, SortedMap<TopicPartition, CommittedOffset>>askEach(
            groups.stream()
                .filter(each -> !Lookups.isQueue(each))
                .map(each -> each.groupId())
                .toList(),
            id ->
                (one, reply) ->
                    one.groups()
                        .committed(
                            id,
                            reply.after(
                                offsets -> {
                                  offsets
                                      .entrySet()
                                      .removeIf(
                                          each ->
                                              each.getValue().offset()
                                                  != starts.getOrDefault(each.getKey(), -1L));
                                  offsets.replaceAll(
                                      (_, each) ->
                                          new CommittedOffset(
                                              after(each.offset()), -1, each.metadata()));
                                  changes.add(
                                      new GroupChange(new GroupOffsets(id, false, offsets)));
                                  reply.answered(offsets);
                                })));
    var _ = new GroupUpdates(cluster, Set.of()).apply(changes);
  }
}
