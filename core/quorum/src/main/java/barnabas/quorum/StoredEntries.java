package barnabas.quorum;

import barnabas.quorum.raft.LogEntry;
import barnabas.quorum.raft.Operation;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Read-only access to the cluster metadata in a log directory, without a running voter. The last
/// entries may be uncommitted. For use inside a disk task.
public final class StoredEntries {

  private StoredEntries() {}

  /// The snapshot's pieces, followed by the entries proposed after it; empty if the directory has
  /// no metadata.
  ///
  /// @throws IOException also if the metadata is corrupt
  public static List<ByteBuffer> read(Folder folder) throws IOException {
    List<ByteBuffer> found = new ArrayList<>();
    if (!folder.exists(StoredFiles.FOLDER)) {
      return found;
    }
    long covered = RaftLogRecovery.newest(folder, StoredFiles.SNAPSHOT);
    if (covered >= 0) {
      found.addAll(SnapshotFile.read(folder, StoredFiles.snapshot(covered)).pieces());
    }
    long base = RaftLogRecovery.newest(folder, StoredFiles.LOG);
    if (base >= 0) {
      entries(folder, base, covered, found);
    }
    return found;
  }

  private static void entries(Folder folder, long base, long covered, List<ByteBuffer> found)
      throws IOException {
    LogFile.Scan scan = LogFile.scan(folder, StoredFiles.log(base));
    scan.log().file().close();
    for (LogEntry entry : VoterState.of(scan).entries()) {
      if (entry.index() > covered && entry.operation() instanceof Operation.Proposed one) {
        found.add(one.bytes().duplicate());
      }
    }
  }
}
