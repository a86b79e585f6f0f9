package barnabas.sql.topic;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.TreeMap;

/// The leader epochs that the consumer reported with one partition's buffered records; -1 where
/// unknown. Owned by a [TimestampMerge].
final class BufferedEpochs {
  /// Records are counted, since offsets repeat after a truncation.
  private final TreeMap<Long, Integer> byFirstRecord = new TreeMap<>(Map.of(0L, -1));

  private long takenCount;

  /// At least the epoch of the offset before a buffered record, or before the next fetch.
  int before(int index) {
    return requireNonNull(byFirstRecord.floorEntry(takenCount + index)).getValue();
  }

  /// Sets the epoch of all records from an index of the buffer on.
  void setFrom(int index, int epoch) {
    byFirstRecord.tailMap(takenCount + index).clear();
    byFirstRecord.put(takenCount + index, epoch);
    byFirstRecord.headMap(byFirstRecord.floorKey(takenCount)).clear();
  }

  void removeFirst() {
    takenCount++;
  }
}
