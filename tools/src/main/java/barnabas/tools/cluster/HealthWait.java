package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.Durations;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.Terminal;
import barnabas.wire.ErrorCode;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Polls until a health check passes, and prints why it is waiting. Owned by one command.
record HealthWait(BlockingAdmin admin, Terminal terminal, long limitMs) {
  private static final long POLL_MS = 250;

  /// Shorter waits are not reported.
  private static final long QUIET_MS = 2_000;

  private static final long LINE_PAUSE_MS = 5_000;
  private static final Set<ErrorCode> UNANSWERED =
      Set.of(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NETWORK_EXCEPTION);

  /// Polls until the check has passed continuously for `steadyMs`.
  ///
  /// @param poll throws a [ToolFailure] that says what is wrong
  /// @return the last result of the check
  /// @throws ToolFailure if the check still fails at the time limit
  <T> T until(long steadyMs, Supplier<T> poll) {
    return until(steadyMs, _ -> true, poll);
  }

  /// Repeats a request that changes nothing until a node answers. A refusal is thrown at once.
  <T> T untilAnswered(Supplier<T> request) {
    return until(0, failure -> UNANSWERED.contains(failure.code()), request);
  }

  private <T> T until(long steadyMs, Predicate<ToolFailure> mayPass, Supplier<T> poll) {
    long beganMs = nowMs();
    long unreachableMs = beganMs;
    long nextLineMs = beganMs + QUIET_MS;
    String reported = "";
    while (true) {
      try {
        T seen = poll.get();
        if (nowMs() - unreachableMs >= steadyMs) {
          return seen;
        }
      } catch (ToolFailure problem) {
        if (!mayPass.test(problem)) {
          throw problem;
        }
        unreachableMs = nowMs();
        String reason = String.valueOf(problem.getMessage());
        if (unreachableMs - beganMs >= limitMs) {
          throw new ToolFailure("gave up after " + Durations.format(limitMs / 1e3) + ": " + reason);
        }
        if (unreachableMs >= nextLineMs && !reason.equals(reported)) {
          terminal.message("waiting: " + reason);
          reported = reason;
          nextLineMs = unreachableMs + LINE_PAUSE_MS;
        }
      }
      admin.pause(POLL_MS);
    }
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }
}
