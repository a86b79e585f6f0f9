package barnabas.world;

import java.io.IOException;
import java.util.Locale;

/// Tells want of room, on a full file system or for files that a process may open, from a broken
/// disk: the first ends by itself, the second is final.
public final class OutOfRoom {

  private static final String TOO_MANY_FILES = "too many open files";

  private OutOfRoom() {}

  /// Whether the operation failed for want of space or of files to open. The operating system says
  /// so in words only.
  public static boolean causedBy(IOException cause) {
    String words = message(cause);
    return words.contains("no space left")
        || words.contains("quota exceeded")
        || words.contains(TOO_MANY_FILES);
  }

  /// Whether it was files, not space.
  public static boolean ofFiles(IOException cause) {
    return message(cause).contains(TOO_MANY_FILES);
  }

  /// What there was too little of, for the client that is refused.
  public static String words(IOException cause) {
    return ofFiles(cause) ? "the process may open no more files (ulimit -n)" : "no space left";
  }

  private static String message(IOException cause) {
    return String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
  }
}
