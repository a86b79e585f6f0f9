package barnabas.replica.leader;

import barnabas.log.file.EpochHistory;
import barnabas.metadata.image.Broker;
import barnabas.replica.common.LinkTimeout;
import barnabas.replica.common.LogComparison.Match;
import barnabas.replica.common.ReplicationContext;
import barnabas.replica.sender.SenderStream;
import barnabas.world.Invariant;
import org.jspecify.annotations.Nullable;

/// A leader's record of one follower's progress and ISR status, for one leader epoch. Owned by the
/// partition's loop.
final class FollowerState {
  /// After keeping pace for this many ticks, a follower outside the ISR is awaited.
  private static final int PACE_TICKS = 3;

  private final int brokerId;
  private IsrStatus status = IsrStatus.OUTSIDE;
  private long brokerEpoch = -1;
  private boolean active;
  private @Nullable SenderStream stream;
  private long newestStream = -1;
  private long startOffset = -1;
  private long safeOffset = -1;
  private long restartOffset = -1;
  private int lastEpoch = EpochHistory.NONE;

  /// The leader's end offset when the stream began. Not below the start of the leader epoch.
  private long joinOffset;

  /// A recent end offset of the leader that the follower must reach to count as keeping up.
  private long targetOffset;

  private int behindTicks;
  private int paceTicks;
  private int unreachableTicks;
  private boolean linkLost;
  private boolean mayPurge = true;
  private boolean lacksSpace;
  private boolean beganLater;
  private long deletedOffset;
  private Match match = Match.NONE;

  /// A follower's ISR status. The high watermark waits for all but [#OUTSIDE].
  enum IsrStatus {
    OUTSIDE,
    /// Keeps pace just below a moving high watermark, and has one tick to reach it.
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

  /// The broker epoch of the process that this state describes.
  long brokerEpoch() {
    return brokerEpoch;
  }

  /// Whether its broker is registered and not fenced.
  boolean isActive() {
    return active;
  }

  @Nullable SenderStream stream() {
    return stream;
  }

  /// Where its log begins, -1 if unknown.
  long startOffset() {
    return startOffset;
  }

  /// The offset up to which its copy is durable; -1 if unknown.
  long safeOffset() {
    return safeOffset;
  }

  /// Where its last correction made it restart; -1 if it did not.
  long restartOffset() {
    return restartOffset;
  }

  void restartOffset(long offset) {
    restartOffset = offset;
  }

  /// The leader epoch of its last record when its stream began.
  int lastEpoch() {
    return lastEpoch;
  }

  void lastEpoch(int epoch) {
    lastEpoch = epoch;
  }

  IsrStatus status() {
    return status;
  }

  void status(IsrStatus next) {
    Invariant.check(
        next != IsrStatus.CLOSING_IN || status == IsrStatus.OUTSIDE,
        "a follower that starts catching up must be outside the ISR",
        this);
    Invariant.check(
        next != IsrStatus.PROPOSED || !mayBeInSync(),
        "an ISR member must not be proposed for the ISR",
        this);
    status = next;
    paceTicks = 0;
    if (stream != null) {
      stream.resume();
    }
  }

  boolean isAwaited() {
    return status == IsrStatus.IN_SYNC || isJoining();
  }

  /// Whether the controller may have it in the ISR.
  boolean mayBeInSync() {
    return status == IsrStatus.IN_SYNC || status == IsrStatus.PROPOSED;
  }

  /// Whether a consumer at an offset may be sent to it.
  boolean servesConsumersAt(long offset) {
    return status == IsrStatus.IN_SYNC && stream != null && stream.servesConsumersAt(offset);
  }

  /// Applies its broker's registration. A new process may have lost the old one's records
  /// (KIP-903).
  void registered(@Nullable Broker broker) {
    long epoch = broker == null ? -1 : broker.epoch();
    boolean unfenced = broker != null && !broker.fenced();
    if (epoch != brokerEpoch || unfenced != active) {
      unreachableTicks = 0;
    }
    if (epoch != brokerEpoch) {
      forgetLog();
      newestStream = -1;
      lacksSpace = false;
    }
    brokerEpoch = epoch;
    active = unfenced;
  }

  /// Whether a stream is its newest, and not a late one from a link that it has given up.
  boolean isNewest(long number) {
    return number > newestStream;
  }

  /// Notes a new stream, which invalidates the known offsets.
  void opened(long number) {
    Invariant.check(isNewest(number), "stream numbers must rise", this);
    forgetLog();
    newestStream = number;
    linkLost = false;
    unreachableTicks = 0;
  }

  void served(SenderStream agreed, long leaderEndOffset) {
    Invariant.check(stream == null, "a follower must have only one stream", this);
    stream = agreed;
    mayPurge = agreed.position().mayPurge();
    joinOffset = leaderEndOffset;
  }

  /// As in `Poll.Open`; true until it is known.
  boolean mayPurge() {
    return mayPurge;
  }

  /// Whether its disk was nearly full at its last report. A full disk ends the reports, so this
  /// outlasts the stream, but not the broker's process.
  boolean lacksSpace() {
    return active && lacksSpace;
  }

  /// The highest log start offset with which it has opened a stream. It may have been reset since.
  long deletedOffset() {
    return deletedOffset;
  }

  void noteDeleted(long offset) {
    deletedOffset = Math.max(deletedOffset, offset);
  }

  /// Whether its log began after the leader's when its stream was opened, in a topic with holds.
  boolean beganLater() {
    return beganLater;
  }

  void beganLater(boolean later) {
    beganLater = later;
  }

  /// See [Followers#match].
  Match match() {
    return match;
  }

  void match(Match compared) {
    match = compared;
  }

  void streamEnded() {
    stream = null;
  }

  void linkLost(int silentTicks) {
    linkLost = true;
    unreachableTicks = silentTicks;
  }

  void reported(long start, long safe, boolean nearlyFull) {
    Invariant.check(stream != null, "a stream must be open to report progress", this);
    startOffset = start;
    safeOffset = safe;
    lacksSpace = nearlyFull;
    if (safe >= targetOffset) {
      behindTicks = 0;
    }
  }

  /// Whether it has reached the leader's end offset at the start of its stream. That covers all
  /// records of earlier leaders, and shows that its disk works.
  boolean hasCaughtUp() {
    return active && stream != null && safeOffset >= joinOffset;
  }

  boolean isUnreachable() {
    return unreachableTicks > LinkTimeout.TICKS_MAX;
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
    if (status == IsrStatus.CLOSING_IN) {
      status(IsrStatus.OUTSIDE);
    } else if (status == IsrStatus.OUTSIDE && paceTicks >= PACE_TICKS && hasCaughtUp()) {
      status(IsrStatus.CLOSING_IN);
    }
    if (stream != null) {
      stream.retry();
    }
  }

  /// Whether further ticks would change nothing.
  boolean isAtRest(long leaderEndOffset) {
    if (stream == null) {
      return !active && status == IsrStatus.OUTSIDE;
    }
    return safeOffset >= leaderEndOffset
        && status == (active ? IsrStatus.IN_SYNC : IsrStatus.OUTSIDE);
  }

  @Override
  public String toString() {
    return "follower " + brokerId + " (" + status + ")";
  }

  private boolean isJoining() {
    return status == IsrStatus.CLOSING_IN || status == IsrStatus.PROPOSED;
  }

  private void forgetLog() {
    match = Match.NONE;
    if (stream != null) {
      stream.end();
    }
    startOffset = -1;
    safeOffset = -1;
  }
}
