package barnabas.log.compaction;

import barnabas.log.PartitionLog;
import barnabas.log.SegmentedLog;
import barnabas.log.producer.ProducerEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// A snapshot of the batches that a log's producer state refers to. Compaction keeps their headers,
/// so that the state can be rebuilt from the log alone. It may drop earlier batches only once these
/// can no longer be truncated.
///
/// @param generation the generation of the log's metadata at that time
/// @param logEnd the log end offset at that time
/// @param offsets the batches' base offsets, ascending
record ProducerBatches(int generation, long logEnd, List<Long> offsets) {
  static ProducerBatches of(PartitionLog log, SegmentedLog files) {
    List<Long> offsets = new ArrayList<>();
    for (ProducerEntry entry : log.producers().entries()) {
      entry.forEach((_, _, first, _, _) -> offsets.add(first));
      if (entry.markerOffset() >= 0) {
        offsets.add(entry.markerOffset());
      }
    }
    Collections.sort(offsets);
    return new ProducerBatches(files.metadata().generation(), log.endOffset(), offsets);
  }

  boolean areCommitted(PartitionLog log) {
    return offsets.isEmpty() || offsets.getLast() < log.committedHint();
  }

  long[] toArray() {
    return offsets.stream().mapToLong(Long::longValue).toArray();
  }
}
