package barnabas.console.records;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record as the API shows it.
///
/// @param problem why its value is missing, if it is too large to read
public record TopicRecord(
    int partition,
    long offset,
    long timestampMs,
    @Nullable Data key,
    @Nullable Data value,
    List<RecordHeader> headers,
    @Nullable String problem) {

  /// A header. Names may repeat.
  public record RecordHeader(String name, @Nullable Data value) {}
}
