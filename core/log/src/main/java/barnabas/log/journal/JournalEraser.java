package barnabas.log.journal;

import barnabas.log.file.Lanes;
import barnabas.world.Disk;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Overwrites old groups with zeros, so that a record which was deleted from its log does not stay
/// in the ring. No batch stays for more than two delays and the time to write the zeros. A busy
/// journal has overwritten its old groups by then, and writes no zeros. Owned by the journal's
/// loop.
final class JournalEraser {
  private static final Logger LOG = LoggerFactory.getLogger(JournalEraser.class);

  /// The pause after each piece, which leaves most of the device's time to the appends.
  private static final long PAUSE_MS = 25;

  private final JournalRing ring;
  private final Disk disk;
  private final Loop loop;
  private final long delayMs;
  private final Owner journal;
  private State state = State.IDLE;

  JournalEraser(JournalRing ring, Disk disk, Loop loop, long delayMs, Owner journal) {
    this.ring = ring;
    this.disk = disk;
    this.loop = loop;
    this.delayMs = delayMs;
    this.journal = journal;
  }

  /// Erases all that the ring has now after the delay, unless an earlier erasure is pending.
  void schedule() {
    if (state == State.IDLE) {
      state = State.WAITING;
      long end = ring.endPosition();
      loop.after(delayMs, () -> eraseBefore(end));
    }
  }

  boolean isErasing() {
    return state == State.ERASING;
  }

  private void eraseBefore(long end) {
    if (journal.hasEnded()) {
      return;
    }
    state = State.ERASING;
    if (ring.oldestPosition() >= end) {
      state = State.IDLE;
      if (ring.endPosition() > end) {
        schedule();
      }
    } else if (journal.reclaimBefore(end)) {
      erasePiece(end);
    } else {
      loop.after(PAUSE_MS, () -> eraseBefore(end));
    }
  }

  private void erasePiece(long end) {
    disk.run(
        loop,
        Lanes.JOURNAL,
        ring.beginErasure(end),
        Outcome.of(
            bytes -> {
              ring.endErasure(bytes);
              journal.spaceFreed();
              loop.after(PAUSE_MS, () -> eraseBefore(end));
            },
            this::failed));
  }

  /// The piece had no data that is needed, so the journal continues.
  private void failed(IOException cause) {
    LOG.warn("{}: cannot erase old batches in the journal: {}", disk.path(), cause.getMessage());
    ring.endErasure(0);
    journal.spaceFreed();
    state = State.IDLE;
    schedule();
  }

  private enum State {
    IDLE,
    WAITING,
    ERASING
  }

  /// The journal's part in an erasure.
  interface Owner {
    /// Whether the journal has failed, or is stopping.
    boolean hasEnded();

    /// Whether the groups before a position may be erased now. Begins a reclaim if a replay would
    /// still need some of those groups.
    boolean reclaimBefore(long position);

    /// Appends that waited for the erased piece can continue.
    void spaceFreed();
  }
}
