package barnabas.replica;

import org.jspecify.annotations.Nullable;

/// What a leader may send on one stream to a follower outside the ISR, by that follower's grants
/// (see [Intake]) and by its own throttle. Owned by the partition's loop.
final class Allowance {
  private final ReplicationContext context;
  private final int followerId;
  private final Runnable grown;
  private boolean metered;
  private int grantedBytes;
  private long rate = ThrottleSettings.UNLIMITED;
  private @Nullable Turn turn;

  /// @param grown called when the throttle lets a part through
  Allowance(ReplicationContext context, int followerId, Runnable grown) {
    this.context = context;
    this.followerId = followerId;
    this.grown = grown;
  }

  /// Whether the report allows more than before is the result.
  boolean take(Poll.Report report) {
    boolean freed = metered && !report.metered();
    metered = report.metered();
    grantedBytes = Math.max(grantedBytes, report.grantBytes());
    return freed || report.grantBytes() > 0;
  }

  /// How large the next part may be; 0 if it has to wait. Asks the throttle if need be.
  int claim(LocalReplica leader) {
    adoptRate(leader);
    int bytes = metered ? grantedBytes : Integer.MAX_VALUE;
    if (bytes == 0 || rate == ThrottleSettings.UNLIMITED) {
      return bytes;
    }
    if (turn == null) {
      turn = Throttle.ask(context.loop(), context.leaderThrottle(), rate, _ -> grown.run());
    }
    return turn.hasBegun() ? Math.min(bytes, turn.bytesMax()) : 0;
  }

  /// Gives up grant and turn, for which so many bytes were sent.
  void spend(int sentBytes) {
    grantedBytes = 0;
    endTurn(sentBytes);
  }

  private void adoptRate(LocalReplica leader) {
    long next =
        Throttle.rateFor(leader.settings().leaderThrottle(), followerId, leader, context.image());
    if (next != rate) {
      rate = next;
      endTurn(0);
      if (rate != ThrottleSettings.UNLIMITED) {
        context.news().add("leader.replication.throttled.rate of " + rate + " applies", leader);
      }
    }
  }

  private void endTurn(int sentBytes) {
    if (turn != null) {
      turn.end(sentBytes);
      turn = null;
    }
  }
}
