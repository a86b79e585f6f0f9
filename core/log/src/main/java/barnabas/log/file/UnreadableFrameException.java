package barnabas.log.file;

import java.io.IOException;

/// The device fails to read a frame, but reads other parts of its file: probably a bad sector.
public final class UnreadableFrameException extends IOException {
  private static final long serialVersionUID = 1;

  UnreadableFrameException(String path, int position, IOException cause) {
    super(
        "cannot read the frame at byte %d of %s: %s".formatted(position, path, cause.getMessage()),
        cause);
  }
}
