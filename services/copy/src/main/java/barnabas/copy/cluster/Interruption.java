package barnabas.copy.cluster;

import barnabas.admin.text.ToolFailure;
import barnabas.wire.ErrorCode;
import java.util.function.Supplier;

/// Ends a round of copying, and leaves the state of its partitions valid, so that another round may
/// follow. With a retriable code, waiting may help.
public final class Interruption extends ToolFailure {
  private static final long serialVersionUID = 1L;

  public Interruption(ErrorCode code, String reason) {
    super(code, reason);
  }

  /// For a reason that passes by itself.
  public Interruption(String reason) {
    this(ErrorCode.OFFSET_NOT_AVAILABLE, reason);
  }

  /// Runs a call that changes nothing.
  ///
  /// @throws Interruption instead of its temporary failure
  public static <T> T unlessUnavailable(Supplier<T> read) {
    try {
      return read.get();
    } catch (ToolFailure failure) {
      throw Endpoint.isTemporary(failure)
          ? new Interruption(failure.code(), String.valueOf(failure.getMessage()))
          : failure;
    }
  }
}
