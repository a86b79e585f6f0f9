package barnabas.copy.state;

import barnabas.client.TopicPartition;
import barnabas.wire.AlterShareGroupOffsetsRequest.BackedUpState;
import java.util.Map;

/// New offsets of one group.
///
/// @param queues the state of a queue in those partitions where it is known
/// @param replaces whether the group loses its other offsets
public record GroupChange(
    GroupOffsets offsets, Map<TopicPartition, BackedUpState> queues, boolean replaces) {
  public GroupChange(GroupOffsets offsets) {
    this(offsets, Map.of(), false);
  }

  public String group() {
    return offsets.group();
  }
}
