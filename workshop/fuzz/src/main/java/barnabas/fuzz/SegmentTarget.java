package barnabas.fuzz;

import barnabas.log.file.Checkpoint;
import barnabas.log.file.LogId;
import barnabas.log.recovery.DirectoryFormat;
import barnabas.log.recovery.DirectoryRecovery;
import barnabas.log.recovery.LogInspection;
import barnabas.world.Folder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Fuzzes a segment, its auxiliary files and the checkpoint. `barnabas log` must be able to inspect
/// them, and the directory must be recovered or rejected, both with and without its checkpoint.
final class SegmentTarget implements Target {
  private final StoredFolder stored;
  private final LogId log;
  private final List<String> paths = new ArrayList<>(List.of(Checkpoint.NAME));

  SegmentTarget() {
    SmallBroker broker = new SmallBroker();
    broker.writeRecords();
    broker.stop();
    stored = new StoredFolder(broker.disk());
    log = new LogId(broker.specimens().topicId(), 0);
    paths.addAll(stored.paths(log.folderName()));
    paths.add("journal.end");
  }

  @Override
  public List<byte[]> seeds() throws IOException {
    // This broker has written no end mark for its journal.
    int mark = paths.size() - 1;
    List<byte[]> seeds = stored.seeds(paths.subList(0, mark));
    seeds.add(Inputs.join((char) mark + "BEND" + "\0".repeat(16) + "CRC!"));
    return seeds;
  }

  @Override
  public boolean run(byte[] input) {
    boolean whole = stored.read(paths, input, folder -> inspect(folder, log));
    whole &= stored.read(paths, input, SegmentTarget::recover);
    whole &= stored.read(paths, input, SegmentTarget::recoverFromStart);
    return whole;
  }

  /// Runs the recovery that a startup does.
  static boolean recover(Folder folder) throws IOException {
    DirectoryFormat.check(folder);
    return switch (new DirectoryRecovery(folder, SmallBroker.JOURNAL, 1).run()) {
      case DirectoryRecovery.Recovered all -> !all.logs().isEmpty();
      case DirectoryRecovery.Paused paused -> !paused.resume(_ -> true).logs().isEmpty();
    };
  }

  private static boolean recoverFromStart(Folder folder) throws IOException {
    folder.delete(Checkpoint.NAME);
    return recover(folder);
  }

  /// Does what `barnabas log verify` does.
  static boolean inspect(Folder folder, LogId log) throws IOException {
    LogInspection inspection = new LogInspection(folder);
    boolean whole = inspection.faults(log).isEmpty();
    for (LogInspection.Segment segment : inspection.segments(log)) {
      whole &= inspection.check(log, segment).damages().isEmpty();
    }
    return whole;
  }
}
