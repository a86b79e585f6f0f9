package barnabas.fuzz;

import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.JournalFiles;
import barnabas.log.journal.JournalFormat;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Fuzzes the journal of a killed broker. The directory must be recovered or rejected. The first
/// part of an input fills both copies of the header; each other part is the start of one sector of
/// the journal's first file.
final class JournalFileTarget implements Target {
  private final StoredFolder stored;
  private final String path;
  private final ByteBuffer headers;
  private final ByteBuffer groups;

  JournalFileTarget() throws IOException {
    SmallBroker broker = new SmallBroker();
    broker.writeRecords();
    stored = new StoredFolder(broker.disk());
    path = stored.paths(JournalFiles.FOLDER).getFirst();
    headers = broker.disk().bytes(JournalFormat.FILE);
    groups = broker.disk().bytes(path);
  }

  @Override
  public List<byte[]> seeds() {
    ByteBuffer both = ByteBuffer.allocate(headers.limit() + groups.limit());
    return JournalTarget.prefixes(both.put(headers.duplicate()).put(groups.duplicate())).toList();
  }

  @Override
  public boolean run(byte[] input) {
    List<byte[]> sectors = Inputs.split(input);
    ByteBuffer header = ByteBuffer.allocate(JournalFormat.HEADS_BYTES);
    header.put(0, sectors.getFirst()).put(Folder.SECTOR_BYTES, sectors.getFirst());
    ByteBuffer content = ByteBuffer.allocate(groups.limit());
    for (int i = 1; i < sectors.size(); i++) {
      content.put((i - 1) * Folder.SECTOR_BYTES, sectors.get(i));
    }
    return stored.read(
        path,
        content,
        folder -> {
          ChecksummedFile.write(folder, JournalFormat.FILE, header);
          return SegmentTarget.recover(folder);
        });
  }
}
