package barnabas.sql.topic;

import static java.util.Objects.requireNonNull;

import barnabas.application.Received;
import barnabas.sql.engine.JobThreads;
import barnabas.sql.topic.ChunkDecoder.Chunk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decodes the buffered records of one partition in order. While the owner consumes one chunk of a
/// backlog, threads of a JVM-wide pool decode the next ones. Owned by one thread.
///
/// @param <T> a decoded record
final class PartitionDecoder<T> {
  /// Fewer records are not worth the handover.
  static final int CHUNK_RECORDS_MIN = 64;

  static final int CHUNKS_AHEAD = 2;

  private static final int CHUNK_RECORDS_MAX = 512;

  private static final int THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
  private static final Executor POOL =
      JobThreads.pool("decoder", THREADS, THREADS, new LinkedBlockingQueue<>());

  private final Function<Received, T> decoding;
  private final ChunkDecoder<T> ahead;
  private final long chunkBytesMax;
  private final Deque<Runnable> submitted;

  /// In the order of their records, which follow those of `current`.
  private final Deque<Pending<T>> chunks = new ArrayDeque<>(CHUNKS_AHEAD);

  private @Nullable Chunk<T> current;

  /// The number of records in `current` that were not given yet.
  private int left;

  /// The number of records in `chunks`.
  private int chunkedRecords;

  private record Pending<T>(List<Received> records, FutureTask<Chunk<T>> task) {}

  /// @param decoding runs on the owner's thread
  /// @param chunkBytesMax a chunk ends with the decoded record that takes it over this
  /// @param submitted the chunks that the owner may decode while it waits, of all its partitions
  PartitionDecoder(
      Function<Received, T> decoding,
      ChunkDecoder<T> ahead,
      long chunkBytesMax,
      Deque<Runnable> submitted) {
    this.decoding = decoding;
    this.ahead = ahead;
    this.chunkBytesMax = chunkBytesMax;
    this.submitted = submitted;
  }

  /// Decodes the first record. The owner removes that record before the next call.
  T first(Queue<Received> records) {
    if (left == 0) {
      refill(records.element());
    }
    while (chunks.size() < CHUNKS_AHEAD
        && records.size() - left - chunkedRecords >= CHUNK_RECORDS_MIN) {
      chunks.addLast(submit(following(records, left + chunkedRecords)));
    }
    Chunk<T> chunk = requireNonNull(current);
    T value = chunk.values().apply(chunk.size() - left--);
    if (left == 0) {
      current = null;
    }
    return value;
  }

  /// Cancels the pool's work for this partition, and forgets what was decoded ahead.
  void cancel(boolean interrupts) {
    chunks.forEach(chunk -> chunk.task.cancel(interrupts));
    chunks.forEach(chunk -> submitted.remove(chunk.task));
    chunks.clear();
    chunkedRecords = 0;
    current = null;
    left = 0;
  }

  private void refill(Received first) {
    Pending<T> next = chunks.peekFirst();
    current = next == null ? null : await(next.task);
    if (current == null || current.size() == 0) {
      T value = decoding.apply(first);
      current = new Chunk<>(1, _ -> value);
    }
    left = current.size();
    if (next != null) {
      chunks.removeFirst();
      chunkedRecords -= next.records.size();
      if (left < next.records.size()) {
        chunks.addFirst(submit(List.copyOf(next.records.subList(left, next.records.size()))));
      }
    }
  }

  private static List<Received> following(Queue<Received> records, int skipped) {
    List<Received> chunk = new ArrayList<>(CHUNK_RECORDS_MAX);
    int index = 0;
    for (var all = records.iterator(); all.hasNext() && chunk.size() < CHUNK_RECORDS_MAX; ) {
      Received record = all.next();
      if (index++ >= skipped) {
        chunk.add(record);
      }
    }
    return chunk;
  }

  private Pending<T> submit(List<Received> records) {
    var task = new FutureTask<>(() -> ahead.decode(records, chunkBytesMax));
    chunkedRecords += records.size();
    submitted.addLast(task);
    POOL.execute(task);
    return new Pending<>(records, task);
  }

  /// Decodes the chunk on this thread unless the pool has begun, so a busy pool stalls no query.
  /// While the pool decodes it, this thread decodes other chunks.
  private Chunk<T> await(FutureTask<Chunk<T>> chunk) {
    submitted.remove(chunk);
    chunk.run();
    while (!chunk.isDone() && !submitted.isEmpty()) {
      submitted.removeFirst().run();
    }
    try {
      return chunk.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The query was cancelled.");
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot decode a record", e.getCause());
    }
  }
}
