package barnabas.world;

import java.io.IOException;

/// Thrown when a stored file is intact but has a format version that this release does not know,
/// because a newer release wrote it. This is not corruption, and the file is left unchanged.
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
