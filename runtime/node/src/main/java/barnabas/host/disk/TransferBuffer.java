package barnabas.host.disk;

import barnabas.world.DeviceModel.Kind;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;

/// The aligned memory through which a directory's threads move other buffers with O_DIRECT. A few
/// threads can do so at a time, each with a buffer that is allocated on first use.
final class TransferBuffer {

  /// The size of a huge page.
  private static final int BYTES = 2 << 20;

  private final Folder folder;
  private final IoBudget budget;

  /// Background tasks wait for their budget with a buffer, so they have their own.
  private final Semaphore forBackground = new Semaphore(2);

  private final Semaphore forOthers = new Semaphore(2);
  private final Queue<ByteBuffer> free = new ConcurrentLinkedQueue<>();

  TransferBuffer(Folder folder, IoBudget budget) {
    this.budget = budget;
    this.folder = folder;
  }

  /// Reads until `target` is full or the file ends.
  ///
  /// @return the number of bytes
  int read(FileChannel direct, long position, ByteBuffer target) throws IOException {
    return with(memory -> read(memory, direct, position, target));
  }

  private int read(ByteBuffer memory, FileChannel direct, long position, ByteBuffer target)
      throws IOException {
    long at = position;
    while (target.hasRemaining()) {
      int head = (int) (at % Folder.SECTOR_BYTES);
      int wanted = Math.min(target.remaining(), Math.min(BYTES, budget.pieceBytes()) - head);
      long from = at - head;
      int sectors = (head + wanted + Folder.SECTOR_BYTES - 1) & -Folder.SECTOR_BYTES;
      int count =
          Math.min(
              wanted,
              budget.spend(Kind.READ, sectors, () -> direct.read(memory.slice(0, sectors), from))
                  - head);
      if (count <= 0) {
        break;
      }
      target.put(memory.slice(head, count));
      at += count;
    }
    return (int) (at - position);
  }

  /// Passes all remaining bytes of the sources to a writer, aligned as they are in the file.
  void write(long position, List<ByteBuffer> sources, HostFile.PieceWriter writer)
      throws IOException {
    with(
        memory -> {
          long at = position;
          for (List<ByteBuffer> piece : GatherWrites.split(position, sources, BYTES)) {
            int head = (int) (at % Folder.SECTOR_BYTES);
            ByteBuffer copy = memory.slice(head, BYTES - head);
            piece.forEach(copy::put);
            writer.write(at, List.of(copy.flip()));
            at += copy.limit();
          }
          return 0;
        });
  }

  private int with(Folder.Step<ByteBuffer, Integer> step) throws IOException {
    Semaphore permits = IoBudget.applies() ? forBackground : forOthers;
    permits.acquireUninterruptibly();
    ByteBuffer memory =
        free.poll() instanceof ByteBuffer kept ? kept : folder.contiguousBuffer(BYTES);
    try {
      return step.run(memory);
    } finally {
      free.add(memory);
      permits.release();
    }
  }
}
