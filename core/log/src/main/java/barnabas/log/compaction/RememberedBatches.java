package barnabas.log.compaction;

import barnabas.log.PartitionLog;
import barnabas.log.producer.ProducerEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The batches that a log remembered of its producers at one moment. Compaction keeps their
/// headers, so that the producers' state can be told from the log alone. It may drop earlier ones
/// only once these can't be truncated any more.
///
/// @param generation that of the log's facts at that moment
/// @param logEnd where the log ended
/// @param offsets their base offsets, ascending
record RememberedBatches(int generation, long logEnd, List<Long> offsets) {
  static RememberedBatches of(PartitionLog log) {
    List<Long> offsets = new ArrayList<>();
    for (ProducerEntry entry : log.producers().entries()) {
      entry.forEach((_, _, first, _, _) -> offsets.add(first));
      if (entry.markerOffset() >= 0) {
        offsets.add(entry.markerOffset());
      }
    }
    Collections.sort(offsets);
    return new RememberedBatches(log.facts().generation(), log.endOffset(), offsets);
  }

  boolean areCommitted(PartitionLog log) {
    return offsets.isEmpty() || offsets.getLast() < log.committedHint();
  }

  long[] toArray() {
    return offsets.stream().mapToLong(Long::longValue).toArray();
  }
}
