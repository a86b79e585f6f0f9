package barnabas.bench.bare;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;

/// Makes one stream of bytes durable in Barnabas's layout, with a single copy in memory. Small
/// batches are synced in a journal in groups, and written again to [BareSegments] in pieces of 1
/// MiB. Large batches are synced in the segments only. The positions are guarded by this object.
final class BareStore {
  private static final int SECTOR_BYTES = 4 << 10;
  private static final int RING_BYTES = 64 << 20;
  private static final int PIECE_BYTES = 1 << 20;
  private static final int JOURNAL_BATCH_BYTES_MAX = 256 << 10;

  /// The network thread writes a group up to this size itself, which saves two wake-ups.
  private static final int SHORT_GROUP_BYTES = 16 << 10;

  /// The newest bytes. The journal has them at the same positions.
  private final ByteBuffer ring =
      ByteBuffer.allocateDirect(RING_BYTES + SECTOR_BYTES).alignedSlice(SECTOR_BYTES);

  private final FileChannel journal;
  private final BareSegments segments;
  private final Runnable progressed;
  private final Semaphore groupDue = new Semaphore(0);
  private final Semaphore pieceDue = new Semaphore(0);

  private long end;
  private long durable;
  private long flushed;
  private boolean journaling;

  /// The number of bytes after `flushed` that only pad the journal's writes to whole sectors. The
  /// writes to the segments skip that many bytes.
  private long padding;

  /// Whether the last batch was large.
  private boolean bypassing;

  private BareStore(FileChannel journal, BareSegments segments, Runnable progressed) {
    this.journal = journal;
    this.segments = segments;
    this.progressed = progressed;
  }

  /// @param progressed is called on another thread when more bytes are durable
  static BareStore start(Path folder, BareSegments segments, Runnable progressed)
      throws IOException {
    var journal =
        FileChannel.open(
            folder.resolve("journal"), CREATE, WRITE, DSYNC, ExtendedOpenOption.DIRECT);
    var store = new BareStore(journal, segments, progressed);
    store.write(0, RING_BYTES, journal::write);
    whenDue(store.groupDue, store::writeGroups);
    whenDue(store.pieceDue, store::writePieces);
    return store;
  }

  /// @return the position after the request
  synchronized long append(ByteBuffer request, int batchBytes) throws InterruptedException {
    while (end + request.remaining() + SECTOR_BYTES - flushed > RING_BYTES) {
      pieceDue.release();
      wait();
    }
    bypassing = batchBytes > JOURNAL_BATCH_BYTES_MAX;
    int index = (int) (end % RING_BYTES);
    int first = Math.min(request.remaining(), RING_BYTES - index);
    ring.put(index, request, 0, first).put(0, request, first, request.remaining() - first);
    end += request.remaining();
    return end;
  }

  /// Starts the writes that are due.
  ///
  /// @return the position up to which bytes are durable
  long commit() throws IOException {
    boolean isShort = false;
    synchronized (this) {
      if (hasPiece()) {
        pieceDue.release();
      }
      if (hasGroup() && !journaling) {
        journaling = true;
        isShort = end - durable <= SHORT_GROUP_BYTES;
        if (!isShort) {
          groupDue.release();
        }
      }
    }
    if (isShort) {
      writeGroup();
    }
    synchronized (this) {
      return durable;
    }
  }

  private void writeGroups() throws IOException {
    boolean more;
    do {
      more = writeGroup();
      progressed.run();
    } while (more);
  }

  /// @return whether another group is waiting
  private boolean writeGroup() throws IOException {
    long from;
    long to;
    synchronized (this) {
      from = durable;
      to = padEnd();
    }
    write(from, to, journal::write);
    synchronized (this) {
      durable = Math.max(durable, to);
      journaling = hasGroup();
      return journaling;
    }
  }

  private void writePieces() throws IOException {
    while (true) {
      long from;
      long to;
      boolean syncs;
      synchronized (this) {
        if (!hasPiece()) {
          return;
        }
        long skipped = padding & -SECTOR_BYTES;
        padding -= skipped;
        from = flushed + skipped;
        to = bypassing ? padEnd() : Math.min(from + PIECE_BYTES, end & -SECTOR_BYTES);
        syncs = bypassing || flushed / RING_BYTES != to / RING_BYTES;
      }
      write(from, to, (bytes, _) -> segments.append(bytes));
      if (syncs) {
        segments.sync();
      }
      synchronized (this) {
        flushed = to;
        durable = syncs ? Math.max(durable, to) : durable;
        notifyAll();
      }
      if (syncs) {
        progressed.run();
      }
    }
  }

  private boolean hasGroup() {
    return !bypassing && end > durable;
  }

  private boolean hasPiece() {
    return bypassing
        ? end > flushed
        : end - flushed >= Math.min(PIECE_BYTES + padding, RING_BYTES / 2);
  }

  private long padEnd() {
    long bytes = -end & (SECTOR_BYTES - 1);
    padding += bypassing ? 0 : bytes;
    end += bytes;
    return end;
  }

  private void write(long from, long to, Sink sink) throws IOException {
    for (long at = from; at < to; ) {
      int index = (int) (at % RING_BYTES);
      at += sink.write(ring.slice(index, (int) Math.min(to - at, RING_BYTES - index)), index);
    }
  }

  /// Starts a thread that ends the process if its work fails.
  private static void whenDue(Semaphore due, Work work) {
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                while (true) {
                  due.acquire();
                  work.run();
                }
              } catch (IOException | InterruptedException failed) {
                BareServer.halt(failed);
              }
            });
  }

  private interface Work {
    void run() throws IOException;
  }

  private interface Sink {
    /// @return the number of bytes written
    int write(ByteBuffer bytes, long ringIndex) throws IOException;
  }
}
