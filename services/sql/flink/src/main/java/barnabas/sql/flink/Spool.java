package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.ResultBatch;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// A queue of result batches that are waiting for a checkpoint. The oldest batch and the one being
/// filled are on the heap, and so are others while a JVM-wide budget lasts; the rest are in
/// temporary files. One thread may [#take] while another calls [#add].
final class Spool implements AutoCloseable {
  /// A batch ends with the result that takes it over this, or at a checkpoint.
  static final int BATCH_BYTES = 1 << 20;

  private static final long NO_CHECKPOINT = Long.MAX_VALUE;

  static final Semaphore HEAP_BYTES = new Semaphore(48 << 20);

  private final Path folder;
  private final ResultBatch growing = new ResultBatch();
  private final Deque<Batch> batches = new ConcurrentLinkedDeque<>();
  private long freshBytes;

  Spool(Path folder) {
    this.folder = folder;
  }

  void add(byte[] result) throws IOException {
    growing.add(result);
    freshBytes += result.length;
    if (growing.bytes() >= BATCH_BYTES) {
      keep(growing.take());
    }
  }

  /// The size of the results added since the last snapshot.
  long freshBytes() {
    return freshBytes;
  }

  /// Writes all into a checkpoint: the count of batches, and each with a length prefix.
  void snapshot(long checkpointId, DataOutputStream out) throws IOException {
    if (growing.bytes() > 0) {
      keep(growing.take());
    }
    freshBytes = 0;
    out.writeInt(batches.size());
    for (Batch batch : batches) {
      batch.checkpointId = Math.min(batch.checkpointId, checkpointId);
      byte[] bytes = batch.bytes();
      out.writeInt(bytes.length);
      out.write(bytes);
    }
  }

  /// Reads what [#snapshot] wrote, and no further.
  void restore(long checkpointId, DataInputStream in) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      keep(bytes);
      batches.getLast().checkpointId = checkpointId;
    }
  }

  /// Whether the oldest batch is in that checkpoint or an earlier one.
  boolean has(long checkpointId) {
    Batch oldest = batches.peekFirst();
    return oldest != null && oldest.checkpointId <= checkpointId;
  }

  /// Removes the oldest [ResultBatch].
  byte[] take() throws IOException {
    try (Batch oldest = batches.removeFirst()) {
      return oldest.bytes();
    }
  }

  @Override
  public void close() throws IOException {
    while (!batches.isEmpty()) {
      batches.removeFirst().close();
    }
  }

  private void keep(byte[] bytes) throws IOException {
    if (batches.isEmpty()) {
      batches.add(new Batch(bytes, null, 0));
    } else if (HEAP_BYTES.tryAcquire(bytes.length)) {
      batches.add(new Batch(bytes, null, bytes.length));
    } else {
      Path file = Files.createTempFile(folder, "results", "");
      batches.add(new Batch(null, file, 0));
      try (var out = new FileOutputStream(file.toFile())) {
        out.write(bytes);
      }
    }
  }

  private static final class Batch implements AutoCloseable {
    private final byte @Nullable [] held;
    private final @Nullable Path file;
    private final int budgetBytes;

    /// The first one that has it.
    private long checkpointId = NO_CHECKPOINT;

    Batch(byte @Nullable [] held, @Nullable Path file, int budgetBytes) {
      this.budgetBytes = budgetBytes;
      this.held = held;
      this.file = file;
    }

    /// Not by a channel, which would keep a buffer of that size outside the heap for each thread.
    byte[] bytes() throws IOException {
      if (file == null) {
        return requireNonNull(held);
      }
      try (var in = new FileInputStream(file.toFile())) {
        return in.readAllBytes();
      }
    }

    @Override
    public void close() throws IOException {
      HEAP_BYTES.release(budgetBytes);
      if (file != null) {
        Files.deleteIfExists(file);
      }
    }
  }
}
