package barnabas.replica;

import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// What this broker is to a partition at the moment.
sealed interface Role {

  /// It leads.
  record Leading(Leader leader) implements Role {}

  /// It does not lead, so that it can't do what a leader is asked for.
  sealed interface NotLeading extends Role {

    /// Why not.
    Refusal refusal();

    /// Keeps a call for the time when it leads, if that comes soon; else refuses it.
    default void defer(Waiting call, Consumer<? super Refusal> refused) {
      refused.accept(refusal());
    }
  }

  /// It is elected, but its log is being made, opened or truncated. What is asked of it meanwhile
  /// waits, in order, so that a producer meets no refusal in the middle of its batches.
  final class Opening implements NotLeading {
    private static final int WAITING_MAX = 10_000;
    private static final Refusal CROWDED =
        new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "too much waits for the log to open");

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private boolean overflowed;
    private CarriedAppends carried = new CarriedAppends();

    /// Takes the appends that wait in the role before, if that has any.
    void carryOverFrom(Role before) {
      if (before instanceof Leading(Leader leader)) {
        carried = leader.carryOver();
      } else if (before instanceof Opening opening) {
        carried = opening.carried;
        opening.carried = new CarriedAppends();
      }
    }

    CarriedAppends carried() {
      return carried;
    }

    @Override
    public Refusal refusal() {
      return CROWDED;
    }

    /// Once one was refused all that follow are, or batches would overtake each other.
    @Override
    public void defer(Waiting call, Consumer<? super Refusal> refused) {
      overflowed |= waiting.size() >= WAITING_MAX;
      if (overflowed) {
        refused.accept(CROWDED);
      } else {
        waiting.addLast(call);
      }
    }

    /// Makes the calls that have waited. The partition has its next role by now.
    void end() {
      carried.refuse(
          AppendAnswer.unsettled(Leadership.NOT_LEADER.code(), Leadership.NOT_LEADER.reason()));
      for (Waiting call; (call = waiting.pollFirst()) != null; ) {
        call.go();
      }
    }
  }

  /// It copies the log of another broker.
  record Following(Follower follower) implements NotLeading {
    @Override
    public Refusal refusal() {
      return Leadership.NOT_LEADER;
    }
  }

  /// Nobody leads, or another broker that it can't follow yet.
  record Elsewhere() implements NotLeading {

    @Override
    public Refusal refusal() {
      return Leadership.NOT_LEADER;
    }
  }

  /// Its directory has failed, it is deleted, or its log can't be made for now.
  ///
  /// @param awaited whether its log may still come
  record Offline(Refusal refusal, boolean awaited) implements NotLeading {}

  /// A call that waits for the log.
  interface Waiting {
    /// Makes the call.
    void go();
  }
}
