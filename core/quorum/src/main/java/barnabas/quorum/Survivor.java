package barnabas.quorum;

import barnabas.quorum.raft.Ballot;
import barnabas.quorum.raft.LogEntry;
import barnabas.quorum.raft.LogSnapshot;
import barnabas.quorum.raft.NodeKey;
import barnabas.quorum.raft.Operation;
import barnabas.quorum.raft.Recovered;
import barnabas.quorum.raft.Voter;
import barnabas.quorum.raft.VoterSet;
import barnabas.world.EndMark;
import barnabas.world.Folder;
import barnabas.world.Invariant;
import barnabas.world.Randomness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The metadata log of a stopped node whose cluster has lost its quorum, and the two ways on from
/// there (ADR 29): one node [founds][#found] the quorum again, and the others [#rejoin]. Both can
/// be repeated after a crash, and delete nothing. For use inside a disk task.
public final class Survivor {

  /// Far more elections than can have happened without this node.
  private static final int TERM_SKIP = 1_000_000;

  /// The folder in which the new metadata is written. A node does not start while it exists.
  static final String STAGED = StoredFiles.FOLDER + ".recovered";

  private final Identity identity;
  private final Lineage lineage;
  private final Recovered log;
  private final boolean lostEnd;

  private Survivor(Identity identity, Lineage lineage, Recovered log, boolean lostEnd) {
    this.identity = identity;
    this.lineage = lineage;
    this.log = log;
    this.lostEnd = lostEnd;
  }

  /// Reads a node's first log directory, and changes nothing.
  ///
  /// @throws IOException also if the cluster can't be recovered from this directory
  public static Survivor read(Folder folder) throws IOException {
    MetadataFormat.check(folder);
    Survivor found = find(folder);
    int fence = RecoveryFence.read(folder);
    if (fence > (found == null ? 0 : found.recoveries())) {
      throw new IOException(
          ("the cluster was recovered from another node, which this one is to rejoin. If that is"
                  + " not so, or the recovered cluster is lost too, delete %s")
              .formatted(RecoveryFence.FILE));
    }
    if (found == null) {
      throw new IOException("it has no metadata; name the first of the node's log.dirs first");
    }
    return found;
  }

  private static @Nullable Survivor find(Folder folder) throws IOException {
    Identity identity = Identity.read(folder);
    if (identity == null
        || !folder.exists(StoredFiles.FOLDER)
        || RaftLogRecovery.newest(folder, StoredFiles.LOG) < 0) {
      return null;
    }
    RaftLogRecovery stored = RaftLogRecovery.inspect(folder);
    VoterSet founders = stored.state().founders();
    return founders.isEmpty()
        ? null
        : new Survivor(
            identity, Lineage.of(founders), stored.recovered(), stored.log().hasLostItsEnd(folder));
  }

  public Identity identity() {
    return identity;
  }

  /// The number of recoveries that this metadata has been through.
  public int recoveries() {
    return lineage.recoveries();
  }

  /// The term of the last entry. Of two logs, the one with the higher last term is newer and, if
  /// those are equal, the longer one.
  public int lastTerm() {
    return log.entries().isEmpty() ? log.snapshot().term() : log.entries().getLast().term();
  }

  public long lastIndex() {
    return log.snapshot().index() + log.entries().size();
  }

  /// Whether the disk is known to have lost entries.
  public boolean isOutdated() {
    return lostEnd || log.ballot().outdated();
  }

  /// The newest voters, committed or not.
  public VoterSet voters() {
    for (LogEntry entry : log.entries().reversed()) {
      if (entry.operation() instanceof Operation.Voters change) {
        return change.voters();
      }
    }
    return log.snapshot().voters();
  }

  /// Whether the node needs no other to become the leader.
  public boolean isQuorum() {
    return voters().isOnly(key()) && !log.ballot().outdated();
  }

  /// The snapshot's pieces and all proposed entries. The last ones may not be committed, but a lost
  /// leader may as well have acknowledged them.
  public List<ByteBuffer> entries() {
    List<ByteBuffer> all = new ArrayList<>();
    log.snapshot().pieces().forEach(piece -> all.add(piece.duplicate()));
    for (LogEntry entry : log.entries()) {
      if (entry.operation() instanceof Operation.Proposed proposed) {
        all.add(proposed.bytes().duplicate());
      }
    }
    return all;
  }

  /// Makes the node the only voter of a quorum with new founders, in a much later term.
  ///
  /// @param pieces the state, as a snapshot of the entry after [#lastIndex]
  public void found(Folder folder, List<ByteBuffer> pieces, Randomness randomness)
      throws IOException {
    Invariant.check(
        !isQuorum() || Identity.isRehearsal(identity.clusterId()),
        "a quorum that is not lost must not be replaced",
        key());
    Invariant.ordered(lastTerm(), log.ballot().term(), "no entry may be of a later term", key());
    long index = lastIndex() + 1;
    int term = skip(log.ballot().term());
    Voter self = new Voter(key());
    NodeKey founder = new NodeKey(identity.nodeId(), Identity.drawId(randomness));
    Records form = Records.NEWEST;
    List<ByteBuffer> records =
        List.of(
            form.term(new Ballot(term, null, false)),
            form.self(self),
            form.founders(lineage.nextFounders(founder)));
    folder.makeFolders(STAGED);
    folder.sync("");
    SnapshotFile.write(
        folder,
        staged(StoredFiles.snapshot(index)),
        new LogSnapshot(index, term, new VoterSet(index, List.of(self)), pieces));
    String path = staged(StoredFiles.log(index + 1));
    LogFile.prepare(folder, path, randomness.nextLong(), index + 1, records);
    folder.rename(path + StoredFiles.TEMPORARY, path);
    folder.sync(STAGED);
    EndMark.remove(folder, StoredFiles.END);
    folder.setAside(StoredFiles.FOLDER);
    finish(folder);
  }

  private static int skip(int term) {
    return Math.addExact(term, TERM_SKIP);
  }

  private static String staged(String path) {
    return STAGED + path.substring(StoredFiles.FOLDER.length());
  }

  /// Whether [#found] was interrupted after it had set the old metadata aside.
  public static boolean isUnfinished(Folder folder) throws IOException {
    return folder.exists(STAGED) && !folder.exists(StoredFiles.FOLDER);
  }

  /// The last step of [#found].
  public static void finish(Folder folder) throws IOException {
    folder.rename(STAGED, StoredFiles.FOLDER);
    folder.sync("");
  }

  /// The number of the recovery that [#rejoin] would wait for, or 0 if the node is not fenced, and
  /// either belongs to a recovered cluster or is an only voter. Changes nothing.
  public static int awaitedRecovery(Folder folder) throws IOException {
    MetadataFormat.check(folder);
    if (folder.exists(STAGED)) {
      throw new IOException("'cluster recover' was interrupted here; run that again");
    }
    int fence = RecoveryFence.read(folder);
    if (fence == 0 && !folder.exists(StoredFiles.FOLDER)) {
      throw new IOException("it has no metadata; name the first of the node's log.dirs");
    }
    int own;
    try {
      Survivor found = find(folder);
      own = found == null ? 0 : found.recoveries();
      if (found != null && found.isQuorum() && own >= fence) {
        return 0;
      }
    } catch (DamagedException _) {
      // Damaged metadata is replaced like any other.
      own = 0;
    }
    return own > 0 && own >= fence ? 0 : Math.max(fence, 1);
  }

  /// Sets the metadata aside, so that the node fetches that of the recovered cluster.
  public static void rejoin(Folder folder) throws IOException {
    int awaited = awaitedRecovery(folder);
    if (awaited > 0) {
      RecoveryFence.write(folder, awaited);
      EndMark.remove(folder, StoredFiles.END);
      folder.setAside(StoredFiles.FOLDER);
    }
  }

  private NodeKey key() {
    return new NodeKey(identity.nodeId(), identity.directoryId());
  }
}
