package barnabas.quorum;

import barnabas.quorum.raft.LogSnapshot;
import barnabas.quorum.raft.Recovered;
import barnabas.world.Folder;
import barnabas.world.OutOfRoom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a voter finds back what it must not forget. Runs as one blocking step.
///
/// @param snapshot the state that the entries follow, if there is one
/// @param state what the log says; its entries begin behind the snapshot
/// @param log open, its torn tail cleared, synced, and begun with a group of this start
/// @param cutBytes bytes of a torn, never acknowledged group that were cleared
record RaftLogRecovery(
    @Nullable LogSnapshot snapshot, VoterState state, LogFile log, long cutBytes) {
  /// Room without which no start is tried: a term and its first entry take a few hundred bytes.
  private static final int START_BYTES = 4 << 10;

  /// Reads the folder and makes all of it durable that is kept.
  ///
  /// @param salt for a new log file, should one be needed
  /// @param first the records with which a log begins if there is none; null if there must be one
  /// @throws DamagedException when what is there can't be trusted
  static RaftLogRecovery recover(Folder folder, long salt, @Nullable List<ByteBuffer> first)
      throws IOException {
    folder.makeFolders(StoredFiles.FOLDER);
    folder.sync("");
    removeTemporary(folder);
    long snapshotIndex = newest(folder, StoredFiles.SNAPSHOT);
    long baseIndex = newest(folder, StoredFiles.LOG);
    LogSnapshot snapshot =
        snapshotIndex < 0 ? null : SnapshotFile.read(folder, StoredFiles.snapshot(snapshotIndex));
    long covered = snapshot == null ? 0 : snapshot.index();
    if (baseIndex < 0) {
      return fresh(folder, salt, snapshot == null ? first : null);
    }
    if (baseIndex > covered + 1) {
      throw new DamagedException(
          "%s: entries %d to %d are missing before it"
              .formatted(StoredFiles.log(baseIndex), covered + 1, baseIndex - 1));
    }
    return begin(folder, snapshot, LogFile.scan(folder, StoredFiles.log(baseIndex)), salt);
  }

  /// The same with more records, synced.
  RaftLogRecovery append(List<ByteBuffer> records) throws IOException {
    state.replay(log.codec(), records);
    return records.isEmpty()
        ? this
        : new RaftLogRecovery(snapshot, state, log.append(records), cutBytes);
  }

  /// What Raft goes on with.
  Recovered recovered() {
    return new Recovered(
        state.ballot(),
        snapshot == null ? LogSnapshot.first(state.founders()) : snapshot,
        state.entries());
  }

  long lastIndex() {
    return (snapshot == null ? 0 : snapshot.index()) + state.entries().size();
  }

  private static RaftLogRecovery fresh(Folder folder, long salt, @Nullable List<ByteBuffer> first)
      throws IOException {
    if (first == null) {
      throw new DamagedException(
          "the metadata log is missing from this log directory; was the order of log.dirs changed,"
              + " or the folder '%s' removed?".formatted(StoredFiles.FOLDER));
    }
    LogFile log = LogFile.prepare(folder, StoredFiles.log(1), salt, 1, first).commit(folder);
    VoterState state = new VoterState();
    state.replay(log.codec(), first);
    return new RaftLogRecovery(null, state, log, 0);
  }

  private static RaftLogRecovery begin(
      Folder folder, @Nullable LogSnapshot snapshot, LogFile.Scan scan, long salt)
      throws IOException {
    VoterState state = VoterState.of(scan);
    long covered = snapshot == null ? 0 : snapshot.index();
    boolean inPlace = scan.log().baseIndex() > covered;
    boolean whole = inPlace || snapshot == null || state.holds(covered, snapshot.term());
    // A log that lacks the last entry of a leader's snapshot has another leader's behind that
    // place.
    state.dropUpTo(whole ? covered : Long.MAX_VALUE);
    if (!state.entries().isEmpty() && state.entries().getFirst().index() != covered + 1) {
      throw new DamagedException(
          "%s: it begins with entry %d, but the snapshot ends with entry %d"
              .formatted(scan.log().file().path(), state.entries().getFirst().index(), covered));
    }
    makeEndDurable(scan);
    LogFile log = scan.log();

    LogFile.Prepared next =
        inPlace && log.isNewest() ? null : next(folder, covered + 1, salt, state, whole);
    if (next == null) {
      log = log.append(List.of()).withRoom(START_BYTES);
    } else {
      log.file().close();
      log = next.commit(folder);
    }
    if (log.room() < START_BYTES) {
      throw new IOException("No space left on device: " + log.file().path());
    }
    folder.sync(StoredFiles.FOLDER);
    removeOlder(folder, log.baseIndex());
    return new RaftLogRecovery(snapshot, state, log, scan.cutBytes());
  }

  /// The file behind a snapshot that has none yet, or none of the newest version. None on a full
  /// disk, if the file that is there says all that is needed: then that one goes on.
  private static LogFile.@Nullable Prepared next(
      Folder folder, long baseIndex, long salt, VoterState state, boolean oldIsWhole)
      throws IOException {
    try {
      return LogFile.prepare(folder, StoredFiles.log(baseIndex), salt, baseIndex, state.records());
    } catch (IOException cause) {
      if (!oldIsWhole || !OutOfRoom.causedBy(cause)) {
        throw cause;
      }
      removeTemporary(folder);
      return null;
    }
  }

  /// Clears a torn tail, and writes the last group once more: if the last process ended because its
  /// sync failed, the system may show bytes that it counts as written and that never will be, and
  /// syncing them again would do nothing. Every group before it was synced before it was written.
  private static void makeEndDurable(LogFile.Scan scan) throws IOException {
    LogFile log = scan.log();
    log.clear(scan.cutBytes());
    log.file().write(log.size() - scan.lastGroup().remaining(), scan.lastGroup().duplicate());
    log.file().sync();
  }

  /// The largest index in the names of files of a kind; -1 if there are none.
  static long newest(Folder folder, String kind) throws IOException {
    long newest = -1;
    for (String name : folder.list(StoredFiles.FOLDER)) {
      newest = Math.max(newest, StoredFiles.indexOf(name, kind));
    }
    return newest;
  }

  /// Removes files that are not whole.
  static void removeTemporary(Folder folder) throws IOException {
    for (String name : folder.list(StoredFiles.FOLDER)) {
      if (name.endsWith(StoredFiles.TEMPORARY)) {
        folder.delete(StoredFiles.FOLDER + "/" + name);
      }
    }
  }

  /// Removes logs and snapshots that a log file beginning at `baseIndex` makes needless.
  static void removeOlder(Folder folder, long baseIndex) throws IOException {
    List<String> old = new ArrayList<>();
    for (String name : folder.list(StoredFiles.FOLDER)) {
      long log = StoredFiles.indexOf(name, StoredFiles.LOG);
      long snapshot = StoredFiles.indexOf(name, StoredFiles.SNAPSHOT);
      if ((log >= 0 && log < baseIndex) || (snapshot >= 0 && snapshot < baseIndex - 1)) {
        old.add(StoredFiles.FOLDER + "/" + name);
      }
    }
    for (String path : old) {
      folder.delete(path);
    }
  }
}
