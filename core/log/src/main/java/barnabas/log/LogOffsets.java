package barnabas.log;

/// The offsets that bound a log: start ≤ safe ≤ written ≤ end, and synced ≤ written. They change
/// here only, and each moves forward, but for records that are undone and for a cut. Owned by the
/// log's loop.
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

  /// Up to where records stay, whatever happens to the process.
  long safe() {
    return safe;
  }

  /// Up to where records are on the disk.
  long synced() {
    return synced;
  }

  /// Up to where records are in their files.
  long written() {
    return written;
  }

  /// The offset that the next record gets.
  long end() {
    return end;
  }

  /// Up to where records are known to be committed.
  long committed() {
    return Math.max(start, committed);
  }

  /// Records are committed up to `to`, as far as they are safe here.
  void committed(long to) {
    committed = Math.max(committed, Math.min(to, safe));
  }

  /// Records were appended up to `to`.
  void appended(long to) {
    require(to > end);
    end = to;
  }

  /// Records are in their files up to `to`.
  void written(long to) {
    require(to >= written && to <= end);
    written = to;
  }

  /// Records are on the disk up to `to`.
  void synced(long to) {
    require(to >= synced && to <= written);
    synced = to;
  }

  /// Records stay up to `to`.
  ///
  /// @return whether that is news
  boolean safe(long to) {
    require(to <= written);
    boolean forward = to > safe;
    safe = Math.max(safe, to);
    return forward;
  }

  /// The records from `from` on are undone. None of them was written.
  void undone(long from) {
    require(from >= written && from <= end);
    end = from;
  }

  /// Records before `offset` may not be read any more.
  void startsAt(long offset) {
    require(offset <= safe);
    start = Math.max(start, offset);
  }

  /// The log was cut. What is left is synced, and to be said to be safe.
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
      throw new IllegalStateException("the offsets of a log are out of order: " + this);
    }
  }

  @Override
  public String toString() {
    return "start %d, safe %d, synced %d, written %d, end %d"
        .formatted(start, safe, synced, written, end);
  }
}
