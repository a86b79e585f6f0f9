package barnabas.log.file;

/// The names of a log's files, relative to the log directory.
public final class LogFiles {

  private static final String SEGMENT_SUFFIX = ".log";
  private static final String BLOCKS_SUFFIX = ".blocks";
  private static final String EXTENTS_SUFFIX = ".extents";
  private static final String PRODUCERS_SUFFIX = ".producers";
  private static final String ABORTED_SUFFIX = ".aborted";
  private static final String SWAP_SUFFIX = ".swap";
  private static final int DIGITS = 20;

  /// The name of a log's metadata file.
  public static final String METADATA = "facts";

  /// The name of the file with a log's leader epochs.
  public static final String EPOCHS = "epochs";

  /// The suffix of a deleted log's folder.
  public static final String DELETED_SUFFIX = ".deleted";

  /// The file in a log directory that holds disk space for records that are not sorted.
  public static final String RESERVE = "reserve";

  /// An operator creates this file in a log directory to start without the journal's missing files.
  public static final String JOURNAL_LOST = "journal.lost";

  private LogFiles() {}

  public static String segment(LogId log, long baseOffset) {
    return log.folderName() + "/" + segmentName(baseOffset);
  }

  public static String segmentName(long baseOffset) {
    return digits(baseOffset) + SEGMENT_SUFFIX;
  }

  public static String blocks(LogId log, long baseOffset) {
    return log.folderName() + "/" + blocksName(baseOffset);
  }

  public static String blocksName(long baseOffset) {
    return digits(baseOffset) + BLOCKS_SUFFIX;
  }

  public static String extents(LogId log, long baseOffset) {
    return log.folderName() + "/" + extentsName(baseOffset);
  }

  public static String extentsName(long baseOffset) {
    return digits(baseOffset) + EXTENTS_SUFFIX;
  }

  public static String producers(LogId log, long offset) {
    return log.folderName() + "/" + producersName(offset);
  }

  public static String producersName(long offset) {
    return digits(offset) + PRODUCERS_SUFFIX;
  }

  /// The file of aborted transactions of which the last one ends at an offset.
  public static String aborted(LogId log, long lastOffset) {
    return log.folderName() + "/" + digits(lastOffset) + ABORTED_SUFFIX;
  }

  /// The offset in the name of a file of aborted transactions, or -1 if it is another name.
  public static long abortedOffset(String name) {
    return number(name, ABORTED_SUFFIX);
  }

  /// The marker file that commits a swap of the segments in an offset range.
  static String swap(LogId log, long base, long end) {
    return log.folderName() + "/" + digits(base) + "." + digits(end) + SWAP_SUFFIX;
  }

  /// The start offset in a swap marker's name, or -1 for any other name.
  static long swapBase(String name) {
    return swapEnd(name) < 0 ? -1 : number(name.substring(0, DIGITS), "");
  }

  /// The end offset in a swap marker's name, or -1 for any other name.
  static long swapEnd(String name) {
    return name.length() <= DIGITS || name.charAt(DIGITS) != '.'
        ? -1
        : number(name.substring(DIGITS + 1), SWAP_SUFFIX);
  }

  /// The base offset in a segment's name, or -1 for any other name.
  public static long segmentBase(String name) {
    return number(name, SEGMENT_SUFFIX);
  }

  /// The base offset in a block file's name, or -1 for any other name.
  public static long blocksBase(String name) {
    return number(name, BLOCKS_SUFFIX);
  }

  /// The base offset in an extent index's name, or -1 for any other name.
  public static long extentsBase(String name) {
    return number(name, EXTENTS_SUFFIX);
  }

  /// The offset in a producer snapshot's name, or -1 for any other name.
  public static long producersOffset(String name) {
    return number(name, PRODUCERS_SUFFIX);
  }

  static long number(String name, String suffix) {
    if (name.length() != DIGITS + suffix.length() || !name.endsWith(suffix)) {
      return -1;
    }
    long value = 0;
    for (int i = 0; i < DIGITS; i++) {
      int digit = name.charAt(i) - '0';
      if (digit < 0 || digit > 9 || value > (Long.MAX_VALUE - digit) / 10) {
        return -1;
      }
      value = value * 10 + digit;
    }
    return value;
  }

  static String digits(long offset) {
    String digits = Long.toString(offset);
    return "0".repeat(DIGITS - digits.length()) + digits;
  }
}
