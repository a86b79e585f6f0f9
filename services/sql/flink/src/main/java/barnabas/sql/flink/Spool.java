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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A queue of result batches that are waiting for a checkpoint. The oldest batch and the one being
/// filled are on the heap; all others are in temporary files. Owned by the task's thread.
final class Spool implements AutoCloseable {
  /// A batch ends with the result that takes it over this, or at a checkpoint.
  static final int BATCH_BYTES = 1 << 20;

  private static final long NO_CHECKPOINT = Long.MAX_VALUE;

  private final Path folder;
  private final ResultBatch growing = new ResultBatch();
  private final Deque<Batch> batches = new ArrayDeque<>();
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
    return !batches.isEmpty() && batches.getFirst().checkpointId <= checkpointId;
  }

  /// Removes the oldest batch.
  List<byte[]> take() throws IOException {
    try (Batch oldest = batches.removeFirst()) {
      return ResultBatch.split(oldest.bytes());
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
      batches.add(new Batch(bytes, null));
    } else {
      Path file = Files.createTempFile(folder, "results", "");
      batches.add(new Batch(null, file));
      try (var out = new FileOutputStream(file.toFile())) {
        out.write(bytes);
      }
    }
  }

  private static final class Batch implements AutoCloseable {
    private final byte @Nullable [] held;
    private final @Nullable Path file;

    /// The first one that has it.
    private long checkpointId = NO_CHECKPOINT;

    Batch(byte @Nullable [] held, @Nullable Path file) {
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
      if (file != null) {
        Files.deleteIfExists(file);
      }
    }
  }
}
