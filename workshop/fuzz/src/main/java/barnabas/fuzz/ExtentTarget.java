package barnabas.fuzz;

import barnabas.log.file.ChecksummedFile;
import barnabas.log.file.LogFiles;
import barnabas.log.file.LogId;
import barnabas.world.DiskFile;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Fuzzes the index of a segment's extents, which the replay after a kill has written. `barnabas
/// log` must be able to inspect the log, and the directory must be recovered or rejected.
final class ExtentTarget implements Target {
  private final StoredFolder stored;
  private final LogId log;
  private final String path;

  ExtentTarget() {
    SmallBroker broker = new SmallBroker();
    broker.writeRecords();
    stored = new StoredFolder(broker.disk());
    log = new LogId(broker.specimens().topicId(), 0);
    path = LogFiles.extents(log, 0);
  }

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    stored.read(
        folder -> {
          SegmentTarget.recover(folder);
          DiskFile file = folder.open(path);
          ByteBuffer content = ByteBuffer.allocate((int) file.size());
          file.read(0, content);
          file.close();
          return content.capacity() > 0 && seeds.add(content.array());
        });
    return seeds;
  }

  @Override
  public boolean run(byte[] input) {
    return stored.read(
        folder -> {
          SegmentTarget.recover(folder);
          ChecksummedFile.write(folder, path, ByteBuffer.wrap(input));
          boolean whole = SegmentTarget.inspect(folder, log);
          return SegmentTarget.recover(folder) && whole;
        });
  }
}
