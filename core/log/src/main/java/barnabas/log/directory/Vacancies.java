package barnabas.log.directory;

import barnabas.log.file.LogId;
import barnabas.world.Outcome;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Keeps a log from coming back to a directory while the stored checkpoint still has the entry of
/// its earlier folder: after a crash, that recovery point would be taken for its own. Owned by the
/// directory's journal loop.
final class Vacancies {
  private final Consumer<Runnable> checkpoint;
  private final Set<Outcome<LogId>> waiting = new LinkedHashSet<>();

  /// The logs of which the file speaks, and those of which it may speak since.
  private Set<LogId> stored;

  private final Set<LogId> added = new TreeSet<>();

  /// @param checkpoint writes a checkpoint, and then runs what it is given
  Vacancies(Set<LogId> stored, Consumer<Runnable> checkpoint) {
    this.stored = stored;
    this.checkpoint = checkpoint;
  }

  /// A checkpoint of these logs is being written.
  void storing(Set<LogId> logs) {
    added.addAll(logs);
  }

  /// It is durable.
  void stored(Set<LogId> logs) {
    stored = logs;
    added.clear();
  }

  /// Answers once the file says nothing of a log that the directory has forgotten.
  void vacate(LogId log, Outcome<LogId> outcome) {
    if (!isRemembered(log)) {
      outcome.done(log);
      return;
    }
    waiting.add(outcome);
    checkpoint.accept(() -> checkpointed(log, outcome));
  }

  /// No checkpoint comes any more.
  void fail(IOException cause) {
    waiting.forEach(outcome -> outcome.failed(cause));
    waiting.clear();
  }

  private void checkpointed(LogId log, Outcome<LogId> outcome) {
    if (!waiting.remove(outcome)) {
      return;
    }
    if (isRemembered(log)) {
      outcome.failed(new IOException("no space left for a checkpoint"));
    } else {
      outcome.done(log);
    }
  }

  private boolean isRemembered(LogId log) {
    return stored.contains(log) || added.contains(log);
  }
}
