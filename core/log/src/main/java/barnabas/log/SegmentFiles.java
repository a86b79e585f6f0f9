package barnabas.log;

import barnabas.world.OutOfRoom;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The files of segments that the logs of one shelf hold open: a limited number. Where one more is
/// wanted, files that nobody has used for long are synced and closed first. Owned by the logs'
/// loop.
///
/// A file that was used since it was last considered is passed over once, so that using a file
/// costs no more than noting the time. Where the process runs out of files nevertheless, because
/// somebody else has them, half of the open ones are closed, and the limit rises again with each
/// file that can be opened.
final class SegmentFiles {

  /// Each costs a sync, and a device does many of them at once.
  private static final int RELEASES_AT_ONCE = 32;

  private final int filesMax;
  private int filesNow;
  private final LinkedHashMap<Segment, Held> open = new LinkedHashMap<>();
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /// Files that are being opened, and those that are being released.
  private int opening;

  private int releasing;

  /// How many files were still in use, one after the other, when they were to be released.
  private int keptInARow;

  private boolean advancing;

  SegmentFiles(int filesMax) {
    this.filesMax = filesMax;
    this.filesNow = filesMax;
  }

  /// Who has a segment open.
  interface Owner {

    /// Closes the segment's file, unless it is in use.
    ///
    /// @param ended called in either case, possibly before this call returns
    void release(Segment segment, Runnable ended);
  }

  /// Runs `task`, which opens a file, as soon as there may be one more; [#opened] or [#notOpened]
  /// is to follow, and then [#advance].
  void open(Runnable task) {
    waiting.add(task);
    advance();
  }

  void opened(Segment segment, Owner owner) {
    opening--;
    if (filesNow < filesMax) {
      filesNow++;
    }
    open.put(segment, new Held(owner, segment.usedNanos()));
  }

  /// @param cause why not; null if nobody wants it any more
  void notOpened(@Nullable IOException cause) {
    opening--;
    if (cause != null && OutOfRoom.ofFiles(cause)) {
      filesNow = Math.max(1, open.size() / 2);
    }
  }

  void closed(Segment segment) {
    if (open.remove(segment) != null) {
      keptInARow = 0;
      advance();
    }
  }

  /// Goes on with those that wait.
  void advance() {
    if (advancing) {
      return;
    }
    advancing = true;
    while (!waiting.isEmpty()) {
      if (hasRoom() || !release()) {
        opening++;
        waiting.removeFirst().run();
      } else if (!hasRoom()) {
        break;
      }
    }
    if (tooMany() > 0) {
      release();
    }
    advancing = false;
  }

  private boolean hasRoom() {
    return open.size() + opening < filesNow;
  }

  private int tooMany() {
    return Math.max(0, open.size() - filesNow);
  }

  /// Has files closed for those that wait.
  ///
  /// @return false if all are in use: one too many does less harm than to wait for ever
  private boolean release() {
    int left = 2 * open.size();
    while (releasing < Math.min(waiting.size() + tooMany(), RELEASES_AT_ONCE)
        && left > 0
        && keptInARow < open.size()
        && !hasRoom()) {
      left--;
      Map.Entry<Segment, Held> oldest = open.entrySet().iterator().next();
      Segment segment = oldest.getKey();
      Held held = oldest.getValue();
      open.putLast(segment, held);
      if (!held.releasing && !held.wasUsed(segment)) {
        held.releasing = true;
        releasing++;
        held.owner.release(segment, () -> released(segment, held));
      }
    }
    if (releasing + opening == 0 && !hasRoom()) {
      keptInARow = 0;
      return false;
    }
    return true;
  }

  private void released(Segment segment, Held held) {
    releasing--;
    held.releasing = false;
    if (open.get(segment) == held) {
      keptInARow++;
    }
    advance();
  }

  /// An open file.
  private static final class Held {
    private final Owner owner;

    /// When it had been used last, as it was last considered.
    private long usedNanos;

    private boolean releasing;

    Held(Owner owner, long usedNanos) {
      this.owner = owner;
      this.usedNanos = usedNanos;
    }

    /// Whether it was used since this was last asked.
    boolean wasUsed(Segment segment) {
      boolean used = segment.usedNanos() != usedNanos;
      usedNanos = segment.usedNanos();
      return used;
    }
  }
}
