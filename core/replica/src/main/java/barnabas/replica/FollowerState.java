package barnabas.replica;

import barnabas.metadata.image.Broker;
import org.jspecify.annotations.Nullable;

/// What a leader knows of one follower, in one leader epoch. Owned by the partition's loop.
final class FollowerState {
  /// After keeping pace for so many ticks, a follower outside the ISR is waited for.
  private static final int PACE_TICKS = 3;

  private final int brokerId;
  private Standing standing = Standing.OUTSIDE;
  private long brokerEpoch = -1;
  private boolean active;
  private @Nullable FeedStream stream;
  private long newestStream = -1;
  private long startOffset = -1;
  private long safeOffset = -1;

  /// The leader's end when the stream began: at or behind the start of its epoch.
  private long joinOffset;

  /// An end that the leader had, and for how many ticks the follower has not reached it.
  private long targetOffset;

  private int behindTicks;
  private int paceTicks;
  private int unreachableTicks;
  private boolean linkLost;

  /// How a follower stands to the ISR. The high watermark waits for all but the first.
  enum Standing {
    OUTSIDE,
    /// It keeps pace just behind a high watermark that never rests, and has one tick to reach it.
    CLOSING_IN,
    /// The controller is asked to add it, and may do so until the partition epoch moves.
    PROPOSED,
    IN_SYNC
  }

  FollowerState(int brokerId) {
    this.brokerId = brokerId;
  }

  int brokerId() {
    return brokerId;
  }

  /// That of the process of which all this is known.
  long brokerEpoch() {
    return brokerEpoch;
  }

  /// Whether its broker is registered and not fenced.
  boolean isActive() {
    return active;
  }

  @Nullable FeedStream stream() {
    return stream;
  }

  /// Where its log begins, -1 if unknown.
  long startOffset() {
    return startOffset;
  }

  /// Up to where it safely has the leader's log, -1 if unknown.
  long safeOffset() {
    return safeOffset;
  }

  Standing standing() {
    return standing;
  }

  void standing(Standing next) {
    standing = next;
    paceTicks = 0;
    if (stream != null) {
      stream.resume();
    }
  }

  boolean isAwaited() {
    return standing == Standing.IN_SYNC || isOnItsWayIn();
  }

  /// Whether the controller may have it in the ISR.
  boolean mayBeInSync() {
    return standing == Standing.IN_SYNC || standing == Standing.PROPOSED;
  }

  /// Whether a consumer at an offset may be sent to it.
  boolean servesConsumersAt(long offset) {
    return standing == Standing.IN_SYNC && stream != null && stream.servesConsumersAt(offset);
  }

  /// Takes its broker's registration. What an earlier process had may be gone (KIP-903).
  void registered(@Nullable Broker broker) {
    long epoch = broker == null ? -1 : broker.epoch();
    boolean unfenced = broker != null && !broker.fenced();
    if (epoch != brokerEpoch || unfenced != active) {
      unreachableTicks = 0;
    }
    if (epoch != brokerEpoch) {
      forgetLog();
      newestStream = -1;
    }
    brokerEpoch = epoch;
    active = unfenced;
  }

  /// Whether a stream is its newest, and not a late one from a link that it has given up.
  boolean isNewest(long number) {
    return number > newestStream;
  }

  /// It has opened a stream, which replaces all that was known of its log.
  void opened(long number) {
    forgetLog();
    newestStream = number;
    linkLost = false;
    unreachableTicks = 0;
  }

  void served(FeedStream agreed, long leaderEndOffset) {
    stream = agreed;
    joinOffset = leaderEndOffset;
  }

  void streamEnded() {
    stream = null;
  }

  void linkLost(int silentTicks) {
    linkLost = true;
    unreachableTicks = silentTicks;
  }

  void reported(long start, long safe) {
    startOffset = start;
    safeOffset = safe;
    if (safe >= targetOffset) {
      behindTicks = 0;
    }
  }

  /// Whether it copies, and has all that the leader had when it began to. That includes what
  /// earlier leaders have committed, and shows that its disk works.
  boolean hasCaughtUp() {
    return active && stream != null && safeOffset >= joinOffset;
  }

  boolean isUnreachable() {
    return unreachableTicks > Silence.TICKS_MAX;
  }

  boolean lags(long lagMsMax) {
    return behindTicks > 0 && behindTicks * ReplicationContext.TICK_MS >= lagMsMax;
  }

  /// @param linked whether its broker has a link here, if only for other partitions
  void tick(long leaderEndOffset, boolean linked) {
    unreachableTicks = stream == null && (linkLost || !linked) ? unreachableTicks + 1 : 0;
    if (stream != null && safeOffset >= targetOffset) {
      targetOffset = leaderEndOffset;
      paceTicks++;
    } else {
      behindTicks++;
      paceTicks = 0;
    }
    if (standing == Standing.CLOSING_IN) {
      standing(Standing.OUTSIDE);
    } else if (standing == Standing.OUTSIDE && paceTicks >= PACE_TICKS && hasCaughtUp()) {
      standing(Standing.CLOSING_IN);
    }
    if (stream != null) {
      stream.retry();
    }
  }

  /// Whether further ticks would change nothing.
  boolean isAtRest(long leaderEndOffset) {
    if (stream == null) {
      return !active && standing == Standing.OUTSIDE;
    }
    return safeOffset >= leaderEndOffset
        && standing == (active ? Standing.IN_SYNC : Standing.OUTSIDE);
  }

  private boolean isOnItsWayIn() {
    return standing == Standing.CLOSING_IN || standing == Standing.PROPOSED;
  }

  private void forgetLog() {
    if (stream != null) {
      stream.end();
    }
    startOffset = -1;
    safeOffset = -1;
  }
}
