package barnabas.log.directory;

import barnabas.log.file.FutureFolder;
import barnabas.log.file.LogId;
import barnabas.world.Disk;
import barnabas.world.Outcome;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The destination folder of a log that is moving to another log directory (Kafka's future
/// replica). If startup finds one, the move restarts. Used on the log's loop.
///
/// @param registry the destination registry
public record FutureLog(LogId log, LogRegistry registry) {
  private static final Logger LOG = LoggerFactory.getLogger(FutureLog.class);

  /// The path of the directory.
  public String path() {
    return registry.disk().path();
  }

  /// Creates the folder durably, or empties it.
  public void prepare(Outcome<FutureLog> outcome) {
    run(
        FutureFolder::prepare,
        Outcome.of(
            made -> {
              if (made) {
                outcome.done(this);
              } else {
                outcome.failed(
                    new IOException(
                        "the destination already has a folder " + log + " for this log"));
              }
            },
            outcome::failed));
  }

  /// Deletes the folder, after the pending writes to it.
  public void discard() {
    if (registry.offline() == null) {
      run(
          folder -> {
            folder.discard();
            return log;
          },
          Outcome.of(
              _ -> {},
              cause ->
                  LOG.warn(
                      "cannot delete the copy of log {} in {}: {}",
                      log,
                      path(),
                      cause.getMessage())));
    }
  }

  /// Runs a task after the earlier ones. Any failure except lack of space takes the directory
  /// offline.
  <T> void run(Task<T> task, Outcome<T> outcome) {
    run(Disk.Priority.FOREGROUND, task, outcome);
  }

  <T> void run(Disk.Priority priority, Task<T> task, Outcome<T> outcome) {
    registry
        .disk()
        .run(
            registry.loop(),
            log.lane(),
            priority.of(folder -> task.run(new FutureFolder(folder, log))),
            registry.watching(outcome));
  }

  /// Blocking work in the folder.
  interface Task<T> {
    T run(FutureFolder folder) throws IOException;
  }
}
