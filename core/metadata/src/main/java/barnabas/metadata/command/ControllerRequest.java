package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;

/// A request that only the active controller can answer.
///
/// @param <A> the type of its response
public sealed interface ControllerRequest<A> permits Command, QuorumRequest {
  /// The response when the request failed, or its outcome is unknown.
  A refused(Verdict refusal);

  /// Whether it may be sent again although an earlier copy may have been done, or may yet be.
  default boolean repeatable() {
    return false;
  }
}
