package barnabas.world;

import java.io.IOException;

/// A stored file is whole, and of a format version that this release doesn't know: a newer release
/// wrote it. It is no damage, and is left as it is.
public final class UnknownFormatException extends IOException {
  private static final long serialVersionUID = 1;

  /// @param path the file
  /// @param version its format version
  /// @param oldest the oldest version of such files that this release reads
  /// @param newest the newest one
  public UnknownFormatException(String path, int version, int oldest, int newest) {
    super(
        path
            + " has format version "
            + version
            + ", but this release reads "
            + (oldest == newest ? "only version " + oldest : "versions " + oldest + " to " + newest)
            + "; start the release that wrote it, or a newer one");
  }

  /// Refuses a version outside of that range.
  public static void check(String path, int version, int oldest, int newest)
      throws UnknownFormatException {
    if (version < oldest || version > newest) {
      throw new UnknownFormatException(path, version, oldest, newest);
    }
  }
}
