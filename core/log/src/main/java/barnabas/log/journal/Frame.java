package barnabas.log.journal;

import barnabas.log.cache.PageChain;

/// An encoded entry, or a piece of one, in its loop's [PageChain]. Its bytes and its address belong
/// to the journal from its hand-over until it is durable.
final class Frame {
  /// For the writer's loop only.
  final JournalEntry entry;

  /// The position in the segment after the frame's bytes.
  final int end;

  final boolean endsEntry;

  /// Where its header is in the chain, and in which page and where in that.
  final long chainPosition;

  final PageChain.Link link;
  final int index;

  /// Its size with header and padding.
  final int bytes;

  long address;

  Frame(
      JournalEntry entry,
      int end,
      boolean endsEntry,
      PageChain chain,
      long chainPosition,
      int bytes) {
    this.entry = entry;
    this.end = end;
    this.endsEntry = endsEntry;
    this.chainPosition = chainPosition;
    this.link = chain.hold(chainPosition);
    this.index = chain.indexOf(chainPosition);
    this.bytes = bytes;
  }

  /// Binds the frame to its place in a group. The checksum is never split, since frames are
  /// aligned.
  void place(long at, int mask) {
    address = at;
    link.bytes().putInt(index, link.bytes().getInt(index) ^ mask);
  }

  boolean follows(Frame other) {
    return chainPosition == other.chainPosition + other.bytes;
  }
}
