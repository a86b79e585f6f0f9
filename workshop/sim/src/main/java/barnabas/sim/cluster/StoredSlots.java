package barnabas.sim.cluster;

import barnabas.log.file.LogId;
import barnabas.log.file.SummaryFile;
import barnabas.sim.ports.SimMedium;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SortedMap;
import java.util.TreeMap;

/// The valid slots in the file `summaries` of a simulated disk, as they were at one moment.
public record StoredSlots(SortedMap<Integer, SummaryFile.Slot> byNumber) {

  public static StoredSlots of(SimMedium medium) {
    SortedMap<Integer, SummaryFile.Slot> byNumber = new TreeMap<>();
    if (medium.exists(SummaryFile.NAME)) {
      try {
        var slots = SummaryFile.decode(medium.bytes(SummaryFile.NAME)).slots();
        for (int number = 0; number < slots.size(); number++) {
          if (slots.get(number) instanceof SummaryFile.Slot slot) {
            byNumber.put(number, slot);
          }
        }
      } catch (IOException unreadable) {
        throw new UncheckedIOException(unreadable);
      }
    }
    return new StoredSlots(byNumber);
  }

  /// Whether the log is a small one, whose cell has fewer bytes than these.
  public boolean hasSmallLogBelow(LogId log, long sizeBytes) {
    return byNumber.values().stream()
        .anyMatch(
            slot ->
                slot.log().equals(log) && slot.isSmall() && slot.summary().sizeBytes() < sizeBytes);
  }

  public boolean has(LogId log) {
    return byNumber.values().stream().anyMatch(slot -> slot.log().equals(log));
  }
}
