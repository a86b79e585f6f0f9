package barnabas.broker.share;

import java.util.List;

/// A member's verdict on a range of offsets.
///
/// @param types one for each offset, or one for all
public record Acknowledgement(long firstOffset, long lastOffset, List<Byte> types) {
  /// The offset has no record.
  static final byte GAP = 0;

  static final byte ACCEPT = 1;
  static final byte RELEASE = 2;
  static final byte REJECT = 3;
  static final byte RENEW = 4;

  /// Whether the ranges ascend, and their types are known.
  ///
  /// @param renews whether the request says that it renews locks
  public static boolean areValid(List<Acknowledgement> all, boolean renews) {
    long previous = -1;
    for (Acknowledgement each : all) {
      boolean counted =
          each.types.size() == 1 || each.types.size() == each.lastOffset - each.firstOffset + 1;
      if (each.firstOffset <= previous || each.lastOffset < each.firstOffset || !counted) {
        return false;
      }
      for (byte type : each.types) {
        if (type < GAP || type > (renews ? RENEW : REJECT)) {
          return false;
        }
      }
      previous = each.lastOffset;
    }
    return true;
  }

  byte type(long offset) {
    return types.get(types.size() == 1 ? 0 : (int) (offset - firstOffset));
  }
}
