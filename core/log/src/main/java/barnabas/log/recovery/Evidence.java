package barnabas.log.recovery;

import barnabas.log.journal.DamagedFrame;
import java.util.List;

/// Information about a log from outside its own files.
///
/// @param durableEnd everything below this offset was acknowledged; 0 if unknown
/// @param clean whether all data in the files is known to be durable
/// @param pointsLost whether the checkpoint is corrupt and the journal has nothing for this log;
///   then invalid bytes before a valid batch count as corruption, not as a torn write
/// @param damagedFrames synced frames of this log that are unreadable, in their order
record Evidence(
    long durableEnd, boolean clean, boolean pointsLost, List<DamagedFrame> damagedFrames) {
  static final Evidence CLEAN = new Evidence(0, true, false, List.of());
}
