package barnabas.copy.topic;

import barnabas.record.Record;
import java.util.List;

/// The part of the source that is copied. A [CopyProgress] stores the components by their names.
///
/// @param name the range as the user wrote it, so that a run resumes although "an hour ago" moves
/// @param partitions empty for all
public record CopyRange(String name, Bound since, Bound until, List<Integer> partitions) {
  public static final CopyRange ALL =
      new CopyRange("", new Bound(false, 0), new Bound(false, Long.MAX_VALUE), List.of());

  /// An offset in each partition, or a timestamp.
  public record Bound(boolean isTime, long value) {}

  /// The offset before which a partition is read.
  long end(int partition, long endOffset) {
    if (!partitions.isEmpty() && !partitions.contains(partition)) {
      return 0;
    }
    return until.isTime ? endOffset : Math.min(until.value, endOffset);
  }

  /// Timestamps need not rise, so a range that ends at a time tests each record.
  boolean admits(Record record) {
    return !until.isTime
        || (record.timestampMs() < until.value
            && (!since.isTime || record.timestampMs() >= since.value));
  }
}
