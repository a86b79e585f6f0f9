package barnabas.log.journal;

import barnabas.log.file.JournalFiles;
import barnabas.world.Invariant;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The groups that are being written, and the next one. Owned by the journal's loop.
final class GroupWrites {
  static final int WRITES_MAX = 3;

  private final long runId;
  private final int groupBytesMax;

  /// The buffers of the writes, allocated at their first use.
  private final List<JournalGroup> slots = new ArrayList<>();

  private final ArrayDeque<Write> inFlight = new ArrayDeque<>();
  private int slot;
  private int bytesMax;
  private long nextGroup;

  GroupWrites(JournalHeader head) {
    this.runId = head.runId();
    this.groupBytesMax = head.groupBytesMax();
    this.nextGroup = head.startGroup();
  }

  /// The number of the first group that is not durable.
  long nextGroup() {
    return nextGroup;
  }

  /// The number that the next write gets.
  long unwrittenGroup() {
    return nextGroup + inFlight.size();
  }

  int inFlight() {
    return inFlight.size();
  }

  /// The address before which all groups are durable, given that of the next group.
  long durablePosition(long nextPosition) {
    return inFlight.isEmpty() ? nextPosition : inFlight.getFirst().position;
  }

  /// Begins an empty group after those in flight.
  ///
  /// @param space the bytes that are left in its file
  void begin(long position, int space) {
    int busy = 0;
    for (Write each : inFlight) {
      busy |= 1 << each.slot;
    }
    slot = Integer.numberOfTrailingZeros(~busy);
    Invariant.check(slot < WRITES_MAX, "a write must have a free buffer", position);
    if (slot == slots.size()) {
      slots.add(new JournalGroup(groupBytesMax));
    }
    bytesMax = Math.min(space, groupBytesMax);
    slots.get(slot).begin(position, JournalFormat.mask(runId, unwrittenGroup()));
  }

  /// Adds one loop's frames to the group, as far as it has space, and returns their number.
  int gather(List<Frame> frames) {
    int count = 0;
    for (int added = 1; added > 0 && count < frames.size(); count += added) {
      added = slots.get(slot).add(frames.subList(count, frames.size()), bytesMax);
    }
    return count;
  }

  /// The bytes of the group's batches, but for a few of padding.
  int batchBytes() {
    return slots.get(slot).batchBytes();
  }

  boolean isGroupEmpty() {
    return slots.get(slot).isEmpty();
  }

  /// Completes the group, which is in flight from now on.
  Write seal(long position, int space) {
    JournalGroup group = slots.get(slot);
    List<ByteBuffer> parts =
        group.seal(
            runId, unwrittenGroup(), inFlight.size(), JournalFiles.position(position) + space);
    inFlight.addLast(
        new Write(slot, position, (int) JournalFormat.roundUpToSectors(group.length()), parts));
    return inFlight.getLast();
  }

  /// Advances past the oldest group in flight; returns false if it is not written yet.
  boolean advance() {
    if (inFlight.isEmpty() || inFlight.getFirst().isPending()) {
      return false;
    }
    inFlight.removeFirst();
    nextGroup++;
    return true;
  }

  /// The write of one group.
  static final class Write {
    final int slot;
    final long position;
    final int bytes;
    final List<ByteBuffer> parts;
    private boolean pending = true;

    private Write(int slot, long position, int bytes, List<ByteBuffer> parts) {
      this.slot = slot;
      this.position = position;
      this.bytes = bytes;
      this.parts = parts;
    }

    boolean isPending() {
      return pending;
    }

    void written() {
      pending = false;
    }
  }
}
