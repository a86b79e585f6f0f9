package barnabas.log.file;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A log's leader epochs, each with its start offset (KIP-101, KIP-279). Owned by the log's loop.
public final class EpochHistory {

  /// An epoch that is not known.
  public static final int NONE = -1;

  private final ArrayList<Entry> entries;

  public EpochHistory(List<Entry> entries) {
    this.entries = new ArrayList<>(entries);
  }

  /// The newest epoch that wrote something, or [#NONE].
  public int latest() {
    return entries.isEmpty() ? NONE : entries.getLast().epoch();
  }

  /// The epoch that wrote the record at an offset, or [#NONE].
  public int epochAt(long offset) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      if (entries.get(i).startOffset() <= offset) {
        return entries.get(i).epoch();
      }
    }
    return NONE;
  }

  /// The end of the latest epoch that is not above `epoch`, as OffsetForLeaderEpoch defines it.
  ///
  /// @param logEndOffset the end of the latest epoch
  /// @return null if `epoch` is above all known epochs, or the history is empty
  public @Nullable EpochEnd endOf(int epoch, long logEndOffset) {
    if (entries.isEmpty() || epoch > latest() || epoch < 0) {
      return null;
    }
    int after = firstAbove(epoch);
    if (after == 0) {
      return new EpochEnd(epoch, entries.getFirst().startOffset());
    }
    long end = after == entries.size() ? logEndOffset : entries.get(after).startOffset();
    return new EpochEnd(entries.get(after - 1).epoch(), end);
  }

  /// Records that a batch of `epoch` was written at `offset`. Epochs never decrease, so any higher
  /// earlier entries came from corrupt batches and are dropped.
  ///
  /// @return whether the history changed
  public boolean wrote(int epoch, long offset) {
    if (epoch == latest()) {
      return false;
    }
    entries.removeIf(entry -> entry.epoch() > epoch);
    if (epoch > latest()) {
      entries.add(new Entry(epoch, offset));
    }
    return true;
  }

  /// A copy that has the epochs of `range` from that history's first offset up to `endOffset`.
  public EpochHistory replacing(EpochHistory range, long endOffset) {
    var merged = new EpochHistory(entries);
    merged.cutFrom(range.entries.getFirst().startOffset());
    Stream.concat(
            range.entries.stream(),
            entries.stream().filter(each -> each.startOffset() >= endOffset))
        .forEach(each -> merged.wrote(each.epoch(), each.startOffset()));
    return merged;
  }

  /// Removes the epochs from `offset` on.
  public void cutFrom(long offset) {
    entries.removeIf(entry -> entry.startOffset() >= offset);
  }

  /// Drops the history before `offset`. The epoch that covers `offset` then starts there.
  public void cutBefore(long offset) {
    int kept = entries.size();
    while (kept > 0 && entries.get(kept - 1).startOffset() > offset) {
      kept--;
    }
    if (kept > 0) {
      Entry writing = entries.get(kept - 1);
      entries.subList(0, kept).clear();
      entries.addFirst(new Entry(writing.epoch(), Math.max(offset, writing.startOffset())));
    }
  }

  /// The entries as they are now, oldest first.
  public List<Entry> entries() {
    return List.copyOf(entries);
  }

  private int firstAbove(int epoch) {
    int index = 0;
    while (index < entries.size() && entries.get(index).epoch() <= epoch) {
      index++;
    }
    return index;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof EpochHistory history && entries.equals(history.entries);
  }

  @Override
  public int hashCode() {
    return Objects.hashCode(entries);
  }

  @Override
  public String toString() {
    return entries.toString();
  }

  /// An epoch and the offset of its first record.
  public record Entry(int epoch, long startOffset) {

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Entry entry
          && epoch == entry.epoch
          && startOffset == entry.startOffset;
    }

    @Override
    public int hashCode() {
      return 31 * epoch + Long.hashCode(startOffset);
    }
  }

  /// An epoch and the offset after its last record.
  public record EpochEnd(int epoch, long endOffset) {}
}
