package barnabas.admin.offsets;

/// The new offset of a reset or trim. It is clamped to each partition's range.
public sealed interface OffsetTarget {
  OffsetTarget EARLIEST = new Offset(0);
  OffsetTarget LATEST = new Offset(Long.MAX_VALUE);

  /// The same offset in each partition.
  record Offset(long offset) implements OffsetTarget {}

  /// The first record of this time or later; without one, the end.
  record Time(long timeMs) implements OffsetTarget {}

  /// Relative to the present offset. A partition without one is left out.
  record Shift(long offsets) implements OffsetTarget {}
}
