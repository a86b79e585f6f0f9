package barnabas.log.directory;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogId;
import barnabas.log.recovery.RecoveredLog;
import barnabas.world.Loop;
import barnabas.world.Outcome;
import java.io.IOException;

/// The messages that a shelf sends to its directory. Callable on any loop.
interface RegistryListener {
  /// Gives a recovered log to the shelf that will own it.
  void take(LogId log, Loop owner, Outcome<RecoveredLog> outcome);

  /// Sees to it that the stored checkpoint says nothing of a log that is not here.
  void vacate(LogId log, Loop owner, Outcome<LogId> outcome);

  /// Takes the entry of a new log.
  void created(LogId log, Checkpoint.Entry entry);

  /// Forgets a deleted log.
  void forget(LogId log);

  /// Asks for a checkpoint before its time.
  void checkpointSoon();

  /// Has the compactor look soon, at what a new checkpoint says.
  void compactSoon();

  /// Has the compactor look soon.
  void lookSoon();

  /// Takes the directory offline.
  void failed(IOException cause);
}
