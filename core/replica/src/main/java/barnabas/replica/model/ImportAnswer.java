package barnabas.replica.model;

import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import org.jspecify.annotations.Nullable;

/// The result of an [ImportRequest].
///
/// @param endOffset the committed end after its batches; -1 after an error
public record ImportAnswer(ErrorCode error, @Nullable String message, long endOffset) {
  public static ImportAnswer refused(ErrorCode error) {
    return new ImportAnswer(error, null, -1);
  }

  public static ImportAnswer refused(Refusal refusal) {
    return new ImportAnswer(refusal.code(), refusal.reason(), -1);
  }
}
