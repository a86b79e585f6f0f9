package barnabas.copy.cluster;

import barnabas.admin.text.Progress;
import barnabas.admin.text.ToolFailure;

/// Receives what the library has to tell a user. Several threads may call it.
public interface Report {
  /// A warning, or the state of a long run. It is shown once, however often it is reported.
  void note(String line);

  /// A line of the command's result.
  void result(String line);

  /// A new progress line.
  Progress progress();

  /// A fact with the advice for its cause.
  String explain(Cause cause, String fact);

  /// A warning for which the user needs advice.
  default void note(Cause cause, String fact) {
    note(explain(cause, fact));
  }

  /// A failure's message, with the advice for its cause if it has one.
  default String explain(ToolFailure failure) {
    String fact = String.valueOf(failure.getMessage());
    return failure instanceof CopyFailure typed ? explain(typed.kind(), fact) : fact;
  }
}
