package barnabas.tools.records;

import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.record.Record;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The records that `consume` reads.
///
/// @param partitions only these of each topic, or all if there are none
/// @param until the first position that is not read
/// @param count how many records at most
/// @param key only records with this key
/// @param follow whether to keep reading at the end
record RecordSelection(
    List<String> topics,
    List<Integer> partitions,
    StartingPoint start,
    StartingPoint until,
    long count,
    @Nullable String key,
    boolean follow) {

  RecordSelection {
    if (until instanceof StartingPoint.Earliest || until instanceof StartingPoint.BeforeEnd) {
      throw ToolFailure.usage("--until: give an offset or a time; --count N stops after N records");
    }
    boolean isReversed =
        (start instanceof StartingPoint.At(long from)
                && until instanceof StartingPoint.At(long to)
                && to < from)
            || (start instanceof StartingPoint.Since(long fromMs)
                && until instanceof StartingPoint.Since(long toMs)
                && toMs < fromMs);
    if (isReversed) {
      throw ToolFailure.usage("--until is before --from; --count N stops after N records");
    }
  }

  /// Whether `--until` has a time, and a record is at or after it, or before that of `--from`.
  boolean isOutsideTimes(Record record) {
    return until instanceof StartingPoint.Since(long toMs)
        && (record.timestampMs() >= toMs
            || (start instanceof StartingPoint.Since(long fromMs)
                && record.timestampMs() < fromMs));
  }

  long untilOffset() {
    return until instanceof StartingPoint.At(long offset) ? offset : Long.MAX_VALUE;
  }

  /// Why an offset does not fit partitions with these end offsets; null if the offsets fit.
  @Nullable String mistake(Collection<Long> ends) {
    long end = ends.stream().mapToLong(Long::longValue).max().orElse(0);
    if (start instanceof StartingPoint.At(long offset) && offset > end) {
      return beyondEnd("--from", offset, end);
    }
    return until instanceof StartingPoint.At(long offset) && offset > end && Times.isTime(offset)
        ? beyondEnd("--until", offset, end)
        : null;
  }

  private static String beyondEnd(String option, long offset, long end) {
    return "%s: a number is an offset, and %d is beyond the end offset %d; write a time as 2001-01-10T18:20:00Z"
        .formatted(option, offset, end);
  }
}
