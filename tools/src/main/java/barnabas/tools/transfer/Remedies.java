package barnabas.tools.transfer;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.CopyFailure;

/// The advice for each [Cause], in terms of commands and options.
public final class Remedies {
  private Remedies() {}

  /// A failure's message, with the advice for its cause if it has one.
  public static String explain(ToolFailure failure) {
    String fact = String.valueOf(failure.getMessage());
    return failure instanceof CopyFailure typed ? explain(typed.kind(), fact) : fact;
  }

  static String explain(Cause cause, String fact) {
    return fact + "; " + of(cause);
  }

  private static String of(Cause cause) {
    return switch (cause) {
      case INTERRUPTED ->
          "unfinished topics refuse producers. To go on, run the same command again";
    };
  }
}
