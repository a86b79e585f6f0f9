package barnabas.replica.remote;

import java.io.IOException;

/// An object that is missing, or does not have the expected bytes.
public final class DamagedObject extends IOException {
  private static final long serialVersionUID = 1;

  private final long fromOffset;
  private final long endOffset;

  DamagedObject(String path, String condition, long fromOffset, long endOffset) {
    super(
        "offsets "
            + fromOffset
            + " to "
            + (endOffset - 1)
            + " can't be read: the object "
            + path
            + " is "
            + condition);
    this.fromOffset = fromOffset;
    this.endOffset = endOffset;
  }

  /// The first offset of the unreadable records.
  long fromOffset() {
    return fromOffset;
  }

  /// The offset after the unreadable records.
  public long endOffset() {
    return endOffset;
  }
}
