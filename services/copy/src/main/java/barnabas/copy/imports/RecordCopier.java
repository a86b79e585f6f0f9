package barnabas.copy.imports;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.copy.state.SchemaCopy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/// Copies the batches of some partitions over connections of its own. It fetches the next batches
/// while the target commits the last ones. Used by one thread at a time.
final class RecordCopier implements AutoCloseable {
  private static final int IDLE_WAIT_MS = 200;

  private final Endpoint source;
  private final Endpoint target;
  private final SchemaCopy schemas;
  private final Report report;
  private final LongAdder copiedBytes;
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

  RecordCopier(
      Endpoint source, Endpoint target, SchemaCopy schemas, Report report, LongAdder copiedBytes) {
    this.schemas = schemas;
    this.source = source.another();
    this.target = target.another();
    this.report = report;
    this.copiedBytes = copiedBytes;
  }

  /// Follows the source until it is stopped. After a failure, the copies' positions are invalid.
  void follow(Map<TopicPartition, PartitionCopy> copies, BooleanSupplier stopped) {
    CompletableFuture<?> writing = CompletableFuture.completedFuture(true);
    int waitMs = 0;
    try {
      while (!stopped.getAsBoolean() && !writing.isCompletedExceptionally()) {
        Map<TopicPartition, CopyAdmin.Batches> batches = fetch(copies, waitMs);
        // Waiting at an idle leader would delay the others.
        waitMs = batches.isEmpty() ? IDLE_WAIT_MS : 0;
        if (!batches.isEmpty()) {
          await(writing);
          writing = CompletableFuture.runAsync(() -> write(batches, copies), writer);
        }
      }
    } finally {
      await(writing);
    }
  }

  @Override
  public void close() {
    writer.close();
    source.close();
    target.close();
  }

  private Map<TopicPartition, CopyAdmin.Batches> fetch(
      Map<TopicPartition, PartitionCopy> copies, int waitMs) {
    Map<TopicPartition, CopyAdmin.Position> positions = new HashMap<>();
    copies.forEach((partition, copy) -> positions.put(partition, copy.position()));
    Map<TopicPartition, CopyAdmin.Batches> batches = new HashMap<>();
    List<TopicPartition> outOfRange = new ArrayList<>();
    source
        .fetch(positions, false, waitMs)
        .forEach(
            (partition, fetched) -> {
              if (fetched.isOutOfRange()) {
                outOfRange.add(partition);
              } else if (requireNonNull(copies.get(partition)).take(fetched)
                  instanceof CopyAdmin.Batches taken) {
                schemas.addNamedIn(taken.records());
                batches.put(partition, taken);
              }
            });
    if (!outOfRange.isEmpty()) {
      Map<TopicPartition, Long> ends = source.endOffsets(outOfRange);
      source
          .startOffsets(outOfRange)
          .forEach(
              (partition, start) ->
                  requireNonNull(copies.get(partition))
                      .reposition(
                          start, Math.max(start, requireNonNull(ends.get(partition))), report));
    }
    return batches;
  }

  private void write(
      Map<TopicPartition, CopyAdmin.Batches> batches, Map<TopicPartition, PartitionCopy> copies) {
    target
        .append(batches)
        .forEach((partition, end) -> requireNonNull(copies.get(partition)).copiedOffset = end);
    batches.values().forEach(each -> copiedBytes.add(each.records().remaining()));
  }

  private static void await(CompletableFuture<?> writing) {
    try {
      writing.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof ToolFailure failure ? failure : e;
    }
  }
}
