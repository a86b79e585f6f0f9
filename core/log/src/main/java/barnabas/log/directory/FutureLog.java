package barnabas.log.directory;

import barnabas.log.file.FutureFolder;
import barnabas.log.file.LogId;
import barnabas.world.Outcome;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The folder into which a log is to be moved, from the request to the switch. A start that finds
/// one begins the move anew. Used on the shelf's loop.
///
/// @param shelf where the log is to go
public record FutureLog(LogId log, LogRegistry shelf) {
  private static final Logger LOG = LoggerFactory.getLogger(FutureLog.class);

  /// The path of the directory.
  public String path() {
    return shelf.disk().path();
  }

  /// Makes the folder durably, or empties it.
  public void prepare(Outcome<FutureLog> outcome) {
    run(
        FutureFolder::prepare,
        Outcome.of(
            made -> {
              if (made) {
                outcome.done(this);
              } else {
                outcome.failed(new IOException("it has a folder " + log + " already"));
              }
            },
            outcome::failed));
  }

  /// Deletes the folder, behind what is still being written into it.
  public void discard() {
    if (shelf.offline() == null) {
      run(
          folder -> {
            folder.discard();
            return log;
          },
          Outcome.of(
              _ -> {},
              cause ->
                  LOG.warn("the copy of log {} in {} stays: {}", log, path(), cause.getMessage())));
    }
  }

  /// Runs a task behind the earlier ones. Any failure but want of room takes the directory offline.
  <T> void run(Task<T> task, Outcome<T> outcome) {
    shelf
        .disk()
        .run(
            shelf.loop(),
            log.lane(),
            folder -> task.run(new FutureFolder(folder, log)),
            shelf.watching(outcome));
  }

  /// Blocking work in the folder.
  interface Task<T> {
    T run(FutureFolder folder) throws IOException;
  }
}
