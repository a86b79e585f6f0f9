package barnabas.log.file;

import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.Writer;
import org.jspecify.annotations.Nullable;

/// Up to where a log's files are known to be synced and whole, so that no start reads them again.
///
/// @param segmentBase the base offset of the segment that holds the point
/// @param position where in that segment's file it is
/// @param offset the offset behind the last record before it
public record RecoveryPoint(long segmentBase, int position, long offset) {

  /// The point of a log whose first segment is empty.
  public static RecoveryPoint start(long offset) {
    return new RecoveryPoint(offset, 0, offset);
  }

  static RecoveryPoint read(Reader in) {
    RecoveryPoint point = new RecoveryPoint(in.int64(), in.int32(), in.int64());
    if (point.segmentBase < 0 || point.position < 0 || point.offset < 0) {
      throw new MalformedMessageException("no log has " + point);
    }
    return point;
  }

  void write(Writer out) {
    out.int64(segmentBase);
    out.int32(position);
    out.int64(offset);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RecoveryPoint point
        && segmentBase == point.segmentBase
        && position == point.position
        && offset == point.offset;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(offset);
  }
}
