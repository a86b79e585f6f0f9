package barnabas.log.compaction;

import java.io.IOException;

/// A segment that can't be compacted as it is: bytes in it are no sound batch, don't follow from
/// those before them, or need a codec that can't be used here.
final class SegmentDamaged extends IOException {
  private static final long serialVersionUID = 1L;

  /// That of the first record that can't be read; -1 if it is not known.
  final long offset;

  SegmentDamaged(String words) {
    this(words, -1);
  }

  SegmentDamaged(String words, long offset) {
    super(words);
    this.offset = offset;
  }
}
