package barnabas.world;

import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// Distinguishes resource exhaustion (a full file system, or the limit on open files) from a disk
/// failure. The former is temporary, the latter permanent.
public final class ResourceExhaustion {

  /// The words of glibc, musl, macOS and Windows for ENOSPC and EDQUOT.
  private static final List<String> NO_SPACE =
      List.of(
          "no space left", "quota exceeded", "not enough space on the disk", "the disk is full");

  /// The same for EMFILE and ENFILE.
  private static final List<String> NO_DESCRIPTORS =
      List.of(
          "too many open files",
          "no file descriptors available",
          "the system cannot open the file");

  private ResourceExhaustion() {}

  /// Whether the operation failed for lack of disk space or file descriptors. For an error of the
  /// operating system, only the message reveals this.
  public static boolean causedBy(IOException cause) {
    return cause instanceof DiskFull || says(cause, NO_SPACE) || ofFiles(cause);
  }

  /// Whether file descriptors ran out, rather than disk space.
  public static boolean ofFiles(IOException cause) {
    return says(cause, NO_DESCRIPTORS);
  }

  /// The error message for the client.
  public static String describe(IOException cause) {
    return ofFiles(cause) ? "the process may open no more files (ulimit -n)" : "no space left";
  }

  private static boolean says(IOException cause, List<String> phrases) {
    String reason = String.valueOf(cause.getMessage());
    return phrases.stream().anyMatch(reason.toLowerCase(Locale.ROOT)::contains);
  }

  /// A lack of disk space that was detected before the operating system reported it.
  public static final class DiskFull extends IOException {
    public DiskFull(String path) {
      super("No space left on device: " + path);
    }
  }
}
