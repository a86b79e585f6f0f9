package barnabas.log.file;

/// The lanes of a directory's disk tasks that belong to no log; see [LogId#lane] for those. The
/// tasks of one lane run one after the other.
public final class Lanes {
  /// Checkpoints and other tasks of the whole directory.
  public static final int DIRECTORY = -1;

  public static final int COMPACTION = -2;
  public static final int REPAIR = -3;

  /// Allocating and returning the write cache's memory.
  public static final int MEMORY = -4;

  /// All changes of the file `reserve`, and the deletion of the journal's files.
  public static final int RESERVE = -5;

  /// The files `summaries` and `small-logs`.
  public static final int SUMMARIES = -6;

  /// Preparing the journal's next files.
  public static final int JOURNAL_FILES = -7;

  /// Overlapping journal writes use the lanes after it.
  public static final int JOURNAL = Integer.MIN_VALUE;

  /// Flushes use the lanes from here on in turn.
  public static final int FIRST_FLUSH = 0x4000_0000;

  private Lanes() {}
}
