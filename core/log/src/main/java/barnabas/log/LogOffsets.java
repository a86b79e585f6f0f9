package barnabas.log;

/// The offsets of a log: start ≤ safe ≤ written ≤ end, and synced ≤ written. They change only here,
/// and move back only on a rollback or truncation. Owned by the log's loop.
final class LogOffsets {

  private long start;
  private long committed;
  private long safe;
  private long synced;
  private long written;
  private long end;

  /// The offsets of a log whose files were synced.
  LogOffsets(long start, long end) {
    require(start <= end);
    this.start = start;
    this.safe = end;
    this.synced = end;
    this.written = end;
    this.end = end;
  }

  /// The first offset that may be read.
  long start() {
    return start;
  }

  /// Records before this offset survive a crash of the process.
  long safe() {
    return safe;
  }

  /// Records before this offset are on disk.
  long synced() {
    return synced;
  }

  /// Records before this offset are written to their files.
  long written() {
    return written;
  }

  /// The offset that the next record gets.
  long end() {
    return end;
  }

  /// Records before this offset are known to be committed.
  long committed() {
    return Math.max(start, committed);
  }

  /// Advances the committed offset to `to`, but not beyond the safe offset.
  void committed(long to) {
    committed = Math.max(committed, Math.min(to, safe));
  }

  /// Advances the end offset.
  void appended(long to) {
    require(to > end);
    end = to;
  }

  /// Advances the written offset.
  void written(long to) {
    require(to >= written && to <= end);
    written = to;
  }

  /// Advances the synced offset.
  void synced(long to) {
    require(to >= synced && to <= written);
    synced = to;
  }

  /// Advances the safe offset.
  ///
  /// @return whether it changed
  boolean safe(long to) {
    require(to <= written);
    boolean forward = to > safe;
    safe = Math.max(safe, to);
    return forward;
  }

  /// Rolls back the records from `from` on, none of which was written.
  void undone(long from) {
    require(from >= written && from <= end);
    end = from;
  }

  /// Advances the start offset.
  void startsAt(long offset) {
    require(offset <= safe);
    start = Math.max(start, offset);
  }

  /// Resets the offsets after a cut. The remaining records are synced; the caller still has to mark
  /// them safe.
  void cut(long from, long to) {
    require(from <= to);
    start = from;
    committed = Math.min(committed, to);
    safe = Math.min(safe, to);
    synced = to;
    written = to;
    end = to;
  }

  private void require(boolean holds) {
    if (!holds) {
      throw new IllegalStateException("log offsets are out of order: " + this);
    }
  }

  @Override
  public String toString() {
    return "start %d, safe %d, synced %d, written %d, end %d"
        .formatted(start, safe, synced, written, end);
  }
}
