package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import barnabas.sql.engine.ResultBatch;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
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

  /// The arrays of full batches are reused. They live through several garbage collections, each of
  /// which would copy a new array while all threads pause.
  private static final Queue<WeakReference<byte[]>> POOL = new ConcurrentLinkedQueue<>();

  private static final int POOLED_BYTES = BATCH_BYTES + (16 << 10);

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
      keep(growing.drain());
    }
  }

  /// The size of the results added since the last snapshot.
  long freshBytes() {
    return freshBytes;
  }

  /// Writes all into a checkpoint: the count of batches, and each with a length prefix.
  void snapshot(long checkpointId, DataOutputStream out) throws IOException {
    if (growing.bytes() > 0) {
      keep(growing.drain());
    }
    growing.release();
    freshBytes = 0;
    out.writeInt(batches.size());
    for (Batch batch : batches) {
      batch.checkpointId = Math.min(batch.checkpointId, checkpointId);
      out.writeInt(batch.length);
      out.write(batch.held == null ? batch.copy() : batch.held, 0, batch.length);
    }
  }

  /// Reads what [#snapshot] wrote, and no further.
  void restore(long checkpointId, DataInputStream in) throws IOException {
    for (int left = in.readInt(); left > 0; left--) {
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      keep(ByteBuffer.wrap(bytes));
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
      return oldest.copy();
    }
  }

  @Override
  public void close() throws IOException {
    while (!batches.isEmpty()) {
      batches.removeFirst().close();
    }
  }

  /// Copies the bytes, which start at the beginning of their array.
  private void keep(ByteBuffer bytes) throws IOException {
    int length = bytes.remaining();
    boolean oldest = batches.isEmpty();
    if (oldest || HEAP_BYTES.tryAcquire(length)) {
      byte[] held = length >= BATCH_BYTES && length <= POOLED_BYTES ? pooled() : new byte[length];
      bytes.get(held, 0, length);
      batches.add(new Batch(held, null, length, oldest ? 0 : length));
    } else {
      Path file = Files.createTempFile(folder, "results", "");
      batches.add(new Batch(null, file, length, 0));
      try (var out = new FileOutputStream(file.toFile())) {
        out.write(bytes.array(), 0, length);
      }
    }
  }

  private static byte[] pooled() {
    for (var free = POOL.poll(); free != null; free = POOL.poll()) {
      byte[] array = free.get();
      if (array != null) {
        return array;
      }
    }
    return new byte[POOLED_BYTES];
  }

  private static final class Batch implements AutoCloseable {
    private final byte @Nullable [] held;
    private final @Nullable Path file;
    private final int length;
    private final int budgetBytes;

    /// The first one that has it.
    private long checkpointId = NO_CHECKPOINT;

    Batch(byte @Nullable [] held, @Nullable Path file, int length, int budgetBytes) {
      this.held = held;
      this.file = file;
      this.length = length;
      this.budgetBytes = budgetBytes;
    }

    /// Not by a channel, which would keep a buffer of that size outside the heap for each thread.
    byte[] copy() throws IOException {
      if (file == null) {
        return Arrays.copyOf(requireNonNull(held), length);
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
      } else if (held != null && held.length == POOLED_BYTES) {
        POOL.add(new WeakReference<>(held));
      }
    }
  }
}
