package barnabas.log.file;

import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.Writer;
import org.jspecify.annotations.Nullable;

/// The point up to which a log's files are known to be synced and intact, so that recovery need not
/// scan them.
///
/// @param segmentBase the base offset of the segment that contains the point
/// @param position the byte position in that segment's file
/// @param offset the offset after the last record before the point
public record RecoveryPoint(long segmentBase, int position, long offset) {

  /// The point of a log whose first segment is empty.
  public static RecoveryPoint start(long offset) {
    return new RecoveryPoint(offset, 0, offset);
  }

  static RecoveryPoint read(Reader in) {
    RecoveryPoint point = new RecoveryPoint(in.int64(), in.int32(), in.int64());
    if (point.segmentBase < 0 || point.position < 0 || point.offset < 0) {
      throw new MalformedMessageException("invalid recovery point: " + point);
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
