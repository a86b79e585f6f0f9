package barnabas.log.recovery;

import barnabas.log.file.LogId;
import barnabas.log.journal.JournalDamage;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Collects the signs that logs have lost their last records. Filled by the recovery of their
/// directory, and unchanged afterwards.
public final class LostEnds {
  /// The base offset of each log's last unreadable batch, by the kind of loss.
  private final Map<Loss, Map<LogId, Long>> named = new TreeMap<>();

  private final Map<LogId, Long> folders = new TreeMap<>();
  private Loss ofAll = Loss.NONE;

  /// The loss of a log that was recovered up to an offset.
  public Loss of(LogId log, long endOffset) {
    Loss loss = ofAll;
    for (Map.Entry<Loss, Map<LogId, Long>> each : named.entrySet()) {
      if (each.getValue().getOrDefault(log, -1L) >= endOffset) {
        loss = loss.orWorse(each.getKey());
      }
    }
    return loss;
  }

  void add(Loss loss, JournalDamage damage) {
    damage.frames().forEach(frame -> add(loss, frame.log(), frame.baseOffset()));
    if (!damage.allNamed()) {
      addToAll(loss);
    }
  }

  void add(Loss loss, LogId log, long offset) {
    named.computeIfAbsent(loss, _ -> new HashMap<>()).merge(log, offset, Math::max);
  }

  /// The last known end offsets of the logs whose folders are gone. They may have been deleted or
  /// moved.
  public Map<LogId, Long> folders() {
    return Collections.unmodifiableMap(folders);
  }

  void addFolder(LogId log, long endOffset) {
    folders.merge(log, endOffset, Math::max);
  }

  void addToAll(Loss loss) {
    ofAll = ofAll.orWorse(loss);
  }
}
