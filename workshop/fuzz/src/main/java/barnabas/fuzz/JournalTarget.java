package barnabas.fuzz;

import barnabas.log.file.JournalFiles;
import barnabas.log.journal.JournalFormat;
import barnabas.record.Lz4Block;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Fuzzes the ring of a killed broker of release 0.5. The directory must be recovered or rejected.
/// Each part of an input is the start of one sector of the file; the first part fills both copies
/// of the header.
final class JournalTarget implements Target {
  /// Of a group, and of a frame.
  private static final int HEAD_BYTES = 64;

  private final StoredFolder stored;
  private final ByteBuffer ring;

  JournalTarget() throws IOException {
    SmallBroker broker = new SmallBroker();
    broker.writeRecords();
    stored = new StoredFolder(broker.disk());
    ring =
        ringOf(
            broker.disk().bytes(JournalFormat.FILE),
            broker.disk().bytes(stored.paths(JournalFiles.FOLDER).getFirst()));
  }

  /// Converts the headers and the first file of a journal to a ring (docs/format/journal.md).
  private static ByteBuffer ringOf(ByteBuffer headers, ByteBuffer groups) {
    ByteBuffer ring = ByteBuffer.allocate(JournalFormat.HEADS_BYTES + groups.limit());
    ring.put(0, headers, 0, JournalFormat.HEADS_BYTES);
    ring.put(JournalFormat.HEADS_BYTES, groups, 0, groups.limit());
    long start = groups.getLong(24);
    for (int at = 0; at < JournalFormat.HEADS_BYTES; at += Folder.SECTOR_BYTES) {
      ring.putInt(at + 8, 4).putInt(at + 12, 0).putLong(at + 32, groups.limit());
      ring.putLong(at + 40, start).putLong(at + 56, start).putInt(at + 68, 1);
    }
    for (int at = JournalFormat.HEADS_BYTES; ring.getInt(at) != 0; at += Folder.SECTOR_BYTES) {
      for (int frame = at + HEAD_BYTES; frame < at + ring.getInt(at + 32); ) {
        ring.putInt(frame + 40, 0);
        frame += HEAD_BYTES + ((ring.getInt(frame + 60) + 7) & -8);
      }
    }
    return ring;
  }

  @Override
  public List<byte[]> seeds() {
    return Stream.of(ring, compressed()).flatMap(JournalTarget::prefixes).toList();
  }

  /// Returns a copy of the ring whose groups have version 2, with compressed frames, as on a
  /// saturated device (docs/format/journal.md).
  private ByteBuffer compressed() {
    ByteBuffer copy = ByteBuffer.allocate(ring.limit()).put(0, ring, 0, JournalFormat.HEADS_BYTES);
    copy.putInt(Folder.SECTOR_BYTES + 68, 2);
    for (int at = JournalFormat.HEADS_BYTES; ring.getInt(at) != 0; at += Folder.SECTOR_BYTES) {
      copy.position(at).put(ring.slice(at, HEAD_BYTES));
      for (int frame = at + HEAD_BYTES; frame < at + ring.getInt(at + 32); ) {
        ByteBuffer plain = ring.slice(frame + HEAD_BYTES, ring.getInt(frame + 60));
        ByteBuffer block =
            Lz4Block.compress(
                ByteBuffer.wrap(Inputs.bytes(plain)),
                ByteBuffer.allocate(Lz4Block.bytesMax(plain.limit())));
        boolean shrinks = block.limit() < plain.limit();
        int head = copy.position();
        copy.put(ring.slice(frame, HEAD_BYTES)).putInt(head + 40, shrinks ? block.limit() : 0);
        copy.put(shrinks ? block : plain).position((copy.position() + 7) & -8);
        frame += HEAD_BYTES + ((plain.limit() + 7) & -8);
      }
      copy.putInt(at + 32, copy.position() - at);
    }
    return copy;
  }

  /// Inputs with the header and each number of the sectors after it.
  static Stream<byte[]> prefixes(ByteBuffer ring) {
    List<byte[]> sectors = new ArrayList<>();
    for (int at = Folder.SECTOR_BYTES; ring.getInt(at) != 0; at += Folder.SECTOR_BYTES) {
      sectors.add(Inputs.bytes(StoredFolder.withoutRoom(ring.slice(at, Folder.SECTOR_BYTES))));
    }
    return IntStream.rangeClosed(1, sectors.size())
        .mapToObj(count -> Inputs.join(sectors.subList(0, count)));
  }

  @Override
  public boolean run(byte[] input) {
    List<byte[]> sectors = Inputs.split(input);
    ByteBuffer content = ByteBuffer.allocate(ring.limit()).put(0, sectors.getFirst());
    for (int i = 0; i < sectors.size(); i++) {
      content.put((i + 1) * Folder.SECTOR_BYTES, sectors.get(i));
    }
    return stored.read(JournalFormat.FILE, content, SegmentTarget::recover);
  }
}
