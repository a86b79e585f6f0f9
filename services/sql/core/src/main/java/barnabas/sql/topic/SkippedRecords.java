package barnabas.sql.topic;

import barnabas.application.Received;
import barnabas.record.BoundedRecords;
import barnabas.sql.engine.Result;
import org.jspecify.annotations.Nullable;

/// Recognizes the placeholders that a consumer returns for records that are too large to read.
public final class SkippedRecords {
  private SkippedRecords() {}

  /// Null unless the record is such a placeholder.
  public static Result.@Nullable Problem problem(Received record) {
    String reason = BoundedRecords.skipReason(record.headers());
    return reason == null
        ? null
        : new Result.Problem(
            Result.Problem.Kind.UNREADABLE, record.partition(), record.offset(), reason);
  }
}
