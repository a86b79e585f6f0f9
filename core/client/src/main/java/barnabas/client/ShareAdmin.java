package barnabas.client;

import static java.util.Objects.requireNonNull;

import barnabas.wire.AlterShareGroupOffsetsRequest;
import barnabas.wire.AlterShareGroupOffsetsResponse;
import barnabas.wire.DeleteShareGroupOffsetsRequest;
import barnabas.wire.DeleteShareGroupOffsetsResponse;
import barnabas.wire.DescribeQueueRequest;
import barnabas.wire.DescribeQueueResponse;
import barnabas.wire.DescribeShareGroupOffsetsRequest;
import barnabas.wire.DescribeShareGroupOffsetsResponse;
import barnabas.wire.ShareGroupDescribeRequest;
import barnabas.wire.ShareGroupDescribeResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongBinaryOperator;

/// Admin operations on share groups. Owned by the admin's loop.
public record ShareAdmin(Admin admin) {
  /// Describes a group's state and members.
  public void describe(String group, Reply<ShareGroupDescribeResponse.DescribedGroup> outcome) {
    admin
        .groups()
        .at(
            group,
            admin.call(
                new ShareGroupDescribeRequest(List.of(group), false),
                ShareGroupDescribeResponse.class),
            new Admin.Part<>(
                ShareGroupDescribeResponse::groups,
                ShareGroupDescribeResponse.DescribedGroup::errorCode,
                ShareGroupDescribeResponse.DescribedGroup::errorMessage),
            outcome);
  }

  /// Describes what waits in a group's partitions. Only Barnabas answers it.
  ///
  /// @param recordsMax about the most records to list; 0 for none, and no holders
  public void describeQueue(String group, int recordsMax, Reply<DescribeQueueResponse> outcome) {
    admin
        .groups()
        .at(
            group,
            admin.call(new DescribeQueueRequest(group, recordsMax), DescribeQueueResponse.class),
            Admin.Part.whole(DescribeQueueResponse::errorMessage),
            outcome);
  }

  /// A group's start offsets: all records before them are finished.
  public void offsets(String group, Reply<SortedMap<TopicPartition, Long>> outcome) {
    offsets(group, (start, _) -> start, outcome);
  }

  /// The same for only those partitions whose records are all finished.
  public void offsetsWithoutLag(String group, Reply<SortedMap<TopicPartition, Long>> outcome) {
    offsets(group, (start, lag) -> lag == 0 ? start : -1, outcome);
  }

  /// The numbers of unfinished records, where the brokers report them.
  public void lags(String group, Reply<SortedMap<TopicPartition, Long>> outcome) {
    offsets(group, (_, lag) -> lag, outcome);
  }

  /// @param value of a start offset and its lag; negative to leave the partition out
  private void offsets(
      String group, LongBinaryOperator value, Reply<SortedMap<TopicPartition, Long>> outcome) {
    var request =
        new DescribeShareGroupOffsetsRequest(
            List.of(new DescribeShareGroupOffsetsRequest.WantedGroup(group, null)));
    admin
        .groups()
        .<DescribeShareGroupOffsetsResponse, DescribeShareGroupOffsetsResponse>at(
            group,
            admin.call(request, DescribeShareGroupOffsetsResponse.class),
            Admin.Part.whole(),
            outcome.after(response -> outcome.answered(startOffsets(response, value))));
  }

  private static SortedMap<TopicPartition, Long> startOffsets(
      DescribeShareGroupOffsetsResponse response, LongBinaryOperator value) {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    for (var group : response.groups()) {
      for (var topic : group.topics()) {
        for (var each : topic.partitions()) {
          long found = value.applyAsLong(each.startOffset(), each.lag());
          if (each.startOffset() >= 0 && found >= 0) {
            offsets.put(new TopicPartition(topic.topicName(), each.partitionIndex()), found);
          }
        }
      }
    }
    return offsets;
  }

  /// Deletes the state that a group without members has in some topics.
  public void deleteOffsets(String group, Set<String> topics, Reply<String> outcome) {
    var request =
        new DeleteShareGroupOffsetsRequest(
            group, topics.stream().map(DeleteShareGroupOffsetsRequest.WantedTopic::new).toList());
    admin
        .groups()
        .<DeleteShareGroupOffsetsResponse, DeleteShareGroupOffsetsResponse>at(
            group,
            admin.call(request, DeleteShareGroupOffsetsResponse.class),
            Admin.Part.whole(DeleteShareGroupOffsetsResponse::errorMessage),
            outcome.after(_ -> outcome.answered(group)));
  }

  /// Sets the start offsets of a group without members, which is created if need be.
  public void reset(
      String group,
      Map<TopicPartition, Long> offsets,
      Reply<AlterShareGroupOffsetsResponse> outcome) {
    restore(group, offsets, Map.of(), outcome);
  }

  /// The same with the state of later records, from a backup. Only Barnabas stores that.
  public void restore(
      String group,
      Map<TopicPartition, Long> offsets,
      Map<TopicPartition, AlterShareGroupOffsetsRequest.BackedUpState> states,
      Reply<AlterShareGroupOffsetsResponse> outcome) {
    var topics =
        ByTopic.of(
            new TreeSet<>(offsets.keySet()),
            one ->
                new AlterShareGroupOffsetsRequest.PartitionOffset(
                    one.partition(), requireNonNull(offsets.get(one)), states.get(one)),
            AlterShareGroupOffsetsRequest.TopicOffsets::new);
    admin
        .groups()
        .at(
            group,
            admin.call(
                new AlterShareGroupOffsetsRequest(group, topics),
                AlterShareGroupOffsetsResponse.class),
            Admin.Part.whole(AlterShareGroupOffsetsResponse::errorMessage),
            outcome);
  }
}
