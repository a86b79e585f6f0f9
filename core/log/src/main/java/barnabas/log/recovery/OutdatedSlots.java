package barnabas.log.recovery;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogMetadata;
import barnabas.log.file.SegmentFile;
import barnabas.log.file.SummaryFile;
import barnabas.log.file.SummaryFile.Slot;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the slots of `summaries` that are older than their logs' own files, which it reads for all
/// logs. For use inside a disk task.
record OutdatedSlots(Folder folder) {

  /// The numbers of the slots that are older than the copy of the slot in their cell.
  List<Integer> behindTheirCells(List<@Nullable Slot> slots) throws IOException {
    List<Integer> all = IntStream.range(0, slots.size()).boxed().toList();
    List<Integer> behind = new ArrayList<>();
    for (Map.Entry<Integer, Slot> copy : SummaryFile.readCopies(folder, all).entrySet()) {
      Slot slot = slots.get(copy.getKey());
      boolean newer =
          slot == null
              || (copy.getValue().isNewerThan(slot) && !folder.exists(slot.log().folderName()));
      if (newer) {
        behind.add(copy.getKey());
      }
    }
    return behind;
  }

  /// Whether a log that its slot calls unloaded has a folder with a later state.
  boolean isBehindItsFolder(Slot slot) throws IOException {
    LogMetadata.Stored stored = LogMetadata.read(folder, slot.log());
    if (stored == null) {
      return false;
    }
    long bytes = 0;
    long lastBase = 0;
    for (String name : folder.list(slot.log().folderName())) {
      long base = LogFiles.segmentBase(name);
      if (base >= 0) {
        bytes += SegmentFile.sizeOf(folder, slot.log(), base);
        lastBase = Math.max(lastBase, base);
      }
    }
    Checkpoint.Entry entry = slot.summary().entry();
    // The folder of a small log is incomplete if it is shorter.
    return !entry.agreesWith(stored.facts())
        || lastBase != entry.point().segmentBase()
        || (slot.isSmall()
            ? bytes >= slot.summary().sizeBytes()
            : bytes != slot.summary().sizeBytes());
  }
}
