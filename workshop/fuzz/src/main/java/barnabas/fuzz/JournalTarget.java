package barnabas.fuzz;

import barnabas.log.journal.JournalFormat;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Fuzzes the journal of a killed broker. The directory must be recovered or rejected. Each part of
/// an input is the start of one block of the file; the first part fills both copies of the header.
final class JournalTarget implements Target {
  private final StoredFolder stored;
  private final ByteBuffer ring;

  JournalTarget() throws IOException {
    SmallBroker broker = new SmallBroker();
    broker.writeRecords();
    stored = new StoredFolder(broker.disk());
    ring = broker.disk().bytes(JournalFormat.FILE);
  }

  @Override
  public List<byte[]> seeds() {
    List<byte[]> blocks = new ArrayList<>();
    for (int at = Folder.BLOCK_BYTES; ring.getInt(at) != 0; at += Folder.BLOCK_BYTES) {
      blocks.add(Inputs.bytes(StoredFolder.withoutRoom(ring.slice(at, Folder.BLOCK_BYTES))));
    }
    return IntStream.rangeClosed(1, blocks.size())
        .mapToObj(count -> Inputs.join(blocks.subList(0, count)))
        .toList();
  }

  @Override
  public boolean run(byte[] input) {
    List<byte[]> blocks = Inputs.split(input);
    ByteBuffer content = ByteBuffer.allocate(ring.limit()).put(0, blocks.getFirst());
    for (int i = 0; i < blocks.size(); i++) {
      content.put((i + 1) * Folder.BLOCK_BYTES, blocks.get(i));
    }
    return stored.read(JournalFormat.FILE, content, SegmentTarget::recover);
  }
}
