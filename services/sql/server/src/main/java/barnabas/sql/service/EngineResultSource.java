package barnabas.sql.service;

import barnabas.sql.engine.Engine;
import barnabas.sql.engine.Result;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The result source of a push query that runs on the engine. Shared with the engine's threads, and
/// guarded by this object.
final class EngineResultSource implements ResultSource, Engine.Listener {
  private final Engine engine;
  private final String id;
  private final LongConsumer reads;
  private final List<Result> waiting = new ArrayList<>();
  private CompletableFuture<Void> taken = new CompletableFuture<>();
  private CompletableFuture<Boolean> arrived = new CompletableFuture<>();
  private @Nullable String failure;

  /// @param reads gets the size of each result, since the engine's reads are not known here
  EngineResultSource(Engine engine, String id, LongConsumer reads) {
    this.reads = reads;
    this.engine = engine;
    this.id = id;
  }

  @Override
  public boolean step(List<Result> results) {
    CompletableFuture<Void> space;
    synchronized (this) {
      if (waiting.isEmpty() && failure != null) {
        throw SqlRefusal.unavailable("The query has failed: " + failure);
      }
      results.addAll(waiting);
      waiting.clear();
      space = taken;
      taken = new CompletableFuture<>();
      arrived = failure == null ? new CompletableFuture<>() : arrived;
    }
    space.complete(null);
    results.forEach(result -> reads.accept(result.bytes().length));
    return true;
  }

  @Override
  public synchronized CompletableFuture<?> available() {
    return arrived;
  }

  @Override
  public void close() {
    var _ = engine.remove(id);
  }

  @Override
  public void running() {}

  @Override
  public synchronized void failed(String reason) {
    failure = reason;
    arrived.complete(true);
  }

  @Override
  public synchronized CompletableFuture<Void> results(List<Result> results) {
    waiting.addAll(results);
    arrived.complete(true);
    return taken;
  }
}
