package barnabas.log.directory;

import static java.util.Objects.requireNonNull;

import barnabas.log.LogStorage;
import barnabas.log.file.LogId;
import barnabas.log.file.LogSummary;
import barnabas.log.recovery.LogCreation;
import barnabas.log.recovery.LogRecovery;
import barnabas.log.recovery.RecoveredLog;
import barnabas.wire.Reader;
import barnabas.world.Meter;
import barnabas.world.Outcome;
import barnabas.world.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads the unloaded logs of a [LogRegistry], and gives small logs their folders. Owned by the
/// registry's loop.
///
/// A log's summary is durably marked as outdated before its files can change. A small log's folder
/// is durable before that, so a start finds the log whole in one place.
final class LogLoader implements LogStorage {
  private static final Logger LOG = LoggerFactory.getLogger(LogLoader.class);

  /// More would only flood the loop with their completions.
  private static final int RECOVERIES_AT_ONCE = 64;

  private final LogRegistry registry;
  private final RegistryListener directory;
  private final CreationQueue creations;
  private final Meter.Counter loads;

  /// The logs whose files are being loaded, each with the tasks that wait for the end.
  private final Map<LogId, List<Runnable>> underWay = new HashMap<>();

  private final ArrayDeque<Runnable> recoveries = new ArrayDeque<>();
  private int recovering;
  private long loadCount;

  LogLoader(
      LogRegistry registry,
      RegistryListener directory,
      CreationQueue creations,
      Meter.Counter loads) {
    this.registry = registry;
    this.directory = directory;
    this.creations = creations;
    this.loads = loads;
  }

  @Override
  public void loadFiles(LogId log, LogSummary summary, Outcome<RecoveredLog> outcome) {
    underWay.put(log, new ArrayList<>(0));
    Outcome<RecoveredLog> ending =
        Outcome.of(
            recovered -> {
              List<Runnable> waiting = ended(log);
              directory.created(log, recovered.checkpoint());
              outcome.done(recovered);
              waiting.forEach(Runnable::run);
            },
            cause -> {
              List<Runnable> waiting = ended(log);
              outcome.failed(cause);
              waiting.forEach(Runnable::run);
            });
    if (summary.small()) {
      createFolder(log, summary, Outcome.of(_ -> mark(log, summary, ending), ending::failed));
    } else {
      mark(log, summary, ending);
    }
  }

  /// Runs `task` once the log's files are not being loaded; possibly before this call returns.
  void afterLoad(LogId log, Runnable task) {
    List<Runnable> waiting = underWay.get(log);
    if (waiting == null) {
      task.run();
    } else {
      waiting.add(task);
    }
  }

  private List<Runnable> ended(LogId log) {
    loadCount++;
    return requireNonNull(underWay.remove(log));
  }

  /// Copies a small log into a new folder.
  void createFolder(LogId log, LogSummary summary, Outcome<RecoveredLog> outcome) {
    Consumer<ByteBuffer> create =
        batches ->
            creations.add(LogCreation.ofSmall(log, summary, batches), registry.watching(outcome));
    if (summary.sizeBytes() == 0) {
      create.accept(Reader.NO_BYTES);
    } else {
      read(log, summary, Outcome.of(create, outcome::failed));
    }
  }

  private void mark(LogId log, LogSummary summary, Outcome<RecoveredLog> outcome) {
    directory.<LogId>withSummaries(
        (summaries, marked) -> summaries.markLoaded(log, summary, marked),
        registry.loop(),
        Outcome.of(
            _ -> {
              recoveries.addLast(() -> recover(log, summary, outcome));
              recoverNext();
            },
            cause -> retry(log, summary, cause, outcome)));
  }

  private void recoverNext() {
    while (recovering < RECOVERIES_AT_ONCE && !recoveries.isEmpty()) {
      recovering++;
      recoveries.removeFirst().run();
    }
  }

  private void recover(LogId log, LogSummary summary, Outcome<RecoveredLog> outcome) {
    registry
        .disk()
        .run(
            registry.loop(),
            log.lane(),
            folder -> LogRecovery.load(folder, log, summary),
            Outcome.of(
                recovered -> {
                  recovered();
                  outcome.done(recovered);
                },
                cause -> {
                  recovered();
                  retry(log, summary, cause, outcome);
                }));
  }

  private void recovered() {
    recovering--;
    recoverNext();
  }

  /// Once it has a folder, a log can't go back to being small. So a lack of resources is waited
  /// out.
  private void retry(
      LogId log, LogSummary summary, IOException cause, Outcome<RecoveredLog> outcome) {
    if (!ResourceExhaustion.causedBy(cause)) {
      registry.failed(cause);
    }
    if (summary.small()
        && registry.offline() == null
        && requireNonNull(underWay.get(log)).isEmpty()) {
      LOG.debug("log {}: retrying its load: {}", log, cause.getMessage());
      registry.environment().tryAgain(() -> mark(log, summary, outcome));
    } else {
      outcome.failed(cause);
    }
  }

  @Override
  public void loadSmall(LogId log, LogSummary summary, Outcome<ByteBuffer> outcome) {
    if (summary.sizeBytes() == 0) {
      directory.<LogId>withSummaries(
          (summaries, reserved) -> summaries.reserve(log, summary, reserved),
          registry.loop(),
          registry.watching(Outcome.of(_ -> outcome.done(Reader.NO_BYTES), outcome::failed)));
    } else {
      read(log, summary, outcome);
    }
  }

  @Override
  public void storeSmall(
      LogId log, LogSummary summary, ByteBuffer batches, Outcome<LogId> outcome) {
    directory.withSummaries(
        (summaries, stored) -> summaries.store(log, summary, batches, stored),
        registry.loop(),
        registry.watching(outcome));
  }

  private void read(LogId log, LogSummary summary, Outcome<ByteBuffer> outcome) {
    directory.withSummaries(
        (summaries, read) -> summaries.read(log, (int) summary.sizeBytes(), read),
        registry.loop(),
        outcome);
  }

  @Override
  public void loaded(LogId log) {
    loadCount++;
    loads.add(1);
    registry.loaded(requireNonNull(registry.find(log)));
  }

  @Override
  public void unloaded(LogId log, LogSummary summary) {
    if (!summary.small()) {
      directory.unloaded(log, summary);
    }
    registry.unloaded(requireNonNull(registry.find(log)));
  }

  @Override
  public long loadCount() {
    return loadCount;
  }
}
