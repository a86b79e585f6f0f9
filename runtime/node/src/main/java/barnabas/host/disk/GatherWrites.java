package barnabas.host.disk;

import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/// Writes lists of buffers to a file with few system calls.
///
/// Java's gathering write uses the channel's position, and holds its lock while it blocks. A loop
/// needs that lock for `transferTo`, so a channel that loops send from gets only positional writes.
final class GatherWrites {
  private GatherWrites() {}

  /// Writes to a channel that loops may send from, with one system call for each buffer.
  ///
  /// @return the number of bytes
  static long writeEach(FileChannel channel, long position, List<ByteBuffer> sources)
      throws IOException {
    long at = position;
    for (int i = 0; i < sources.size(); i++) {
      ByteBuffer source = sources.get(i);
      while (source.hasRemaining()) {
        at += channel.write(source, at);
      }
    }
    return at - position;
  }

  /// Only one write of several buffers may run on a channel at a time.
  static void write(FileChannel channel, long position, List<ByteBuffer> sources)
      throws IOException {
    long size = sizeOf(sources);
    for (long written = 0; written < size; ) {
      written += writeOnce(channel, position + written, sources);
    }
  }

  /// Writes the whole sectors that are aligned in memory through the channel `direct`, and all
  /// other bytes through the channel `cached`. The writes are made in the order of their file
  /// positions.
  static void writeUncached(
      FileChannel cached, FileChannel direct, long position, List<ByteBuffer> sources)
      throws IOException {
    long at = position;
    for (Run run : runs(position, sources)) {
      long written = run.aligned ? writeOnce(direct, at, run.buffers) : 0;
      // After a short direct write the disk is full. An ordinary write says so, wherever it begins.
      at += written + writeEach(cached, at + written, run.buffers);
    }
  }

  /// Whether all sectors but the first and the last can be written directly from these buffers.
  static boolean isAligned(long position, List<ByteBuffer> sources) {
    List<Run> runs = runs(position, sources);
    return runs.size() <= 3
        && runs.stream().allMatch(run -> run.aligned || sizeOf(run.buffers) < Folder.SECTOR_BYTES);
  }

  /// Splits a write into pieces of `pieceBytes`. If `position` is inside a sector, the first piece
  /// is shorter by the bytes of that sector before `position`, so that the later pieces are
  /// aligned.
  static List<List<ByteBuffer>> split(long position, List<ByteBuffer> sources, int pieceBytes) {
    int left = pieceBytes - (int) (position % Folder.SECTOR_BYTES);
    if (sizeOf(sources) <= left) {
      return List.of(sources);
    }
    List<List<ByteBuffer>> pieces = new ArrayList<>(2);
    pieces.add(new ArrayList<>(2));
    for (ByteBuffer source : sources) {
      while (source.hasRemaining()) {
        if (left == 0) {
          pieces.add(new ArrayList<>(2));
          left = pieceBytes;
        }
        if (source.remaining() <= left) {
          pieces.getLast().add(source);
          left -= source.remaining();
          break;
        }
        pieces.getLast().add(source.slice(source.position(), left));
        source.position(source.position() + left);
        left = 0;
      }
    }
    return pieces;
  }

  private static long writeOnce(FileChannel channel, long position, List<ByteBuffer> sources)
      throws IOException {
    return sources.size() == 1
        ? channel.write(sources.getFirst(), position)
        : channel.position(position).write(sources.toArray(new ByteBuffer[0]));
  }

  private static List<Run> runs(long position, List<ByteBuffer> sources) {
    List<Run> runs = new ArrayList<>();
    long at = position;
    for (ByteBuffer source : sources) {
      int from = source.position();
      int size = source.remaining();
      boolean congruent =
          source.isDirect()
              && source.alignmentOffset(from, Folder.SECTOR_BYTES) == at % Folder.SECTOR_BYTES;
      int head = congruent ? Math.min(size, Math.floorMod(-at, Folder.SECTOR_BYTES)) : size;
      int sectors = (size - head) & -Folder.SECTOR_BYTES;
      add(runs, source, from, head, false);
      add(runs, source, from + head, sectors, true);
      add(runs, source, from + head + sectors, size - head - sectors, false);
      at += size;
    }
    return runs;
  }

  private static void add(List<Run> runs, ByteBuffer source, int from, int size, boolean aligned) {
    if (size == 0) {
      return;
    }
    if (runs.isEmpty() || runs.getLast().aligned != aligned) {
      runs.add(new Run(aligned, new ArrayList<>()));
    }
    runs.getLast().buffers.add(size == source.remaining() ? source : source.slice(from, size));
  }

  static long sizeOf(List<ByteBuffer> buffers) {
    long size = 0;
    for (int i = 0; i < buffers.size(); i++) {
      size += buffers.get(i).remaining();
    }
    return size;
  }

  /// Consecutive buffers that are all fit for a direct write, or all not.
  private record Run(boolean aligned, List<ByteBuffer> buffers) {}
}
