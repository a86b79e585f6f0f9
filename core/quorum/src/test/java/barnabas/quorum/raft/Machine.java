package barnabas.quorum.raft;

import barnabas.wire.Uuid;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [Raft] with a minimal in-memory disk, whose state is the list of all proposed words.
final class Machine {
  final int id;
  final List<String> state = new ArrayList<>();
  NodeKey key;
  Recovered disk;
  @Nullable Raft raft;
  Effect.@Nullable Store writing;
  long appliedIndex;
  boolean full;

  Machine(int id, VoterSet founders) {
    this.id = id;
    this.key = firstKey(id);
    this.disk = empty(founders);
  }

  static NodeKey firstKey(int id) {
    return new NodeKey(id, new Uuid(id, 0));
  }

  static Voter voter(NodeKey key) {
    return new Voter(key).at("CONTROLLER", new Network.Address("n" + key.nodeId(), 9093));
  }

  static ByteBuffer bytes(String word) {
    return StandardCharsets.UTF_8.encode(word);
  }

  static String word(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }

  boolean isUp() {
    return raft != null;
  }

  void crash() {
    raft = null;
    writing = null;
    appliedIndex = 0;
    state.clear();
  }

  /// Puts in an empty disk.
  void wipe(VoterSet founders) {
    key = new NodeKey(id, new Uuid(id, key.directoryId().low() + 1));
    disk = empty(founders);
  }

  /// Puts back an older copy, which is known to be one.
  void restore(Recovered copy) {
    Ballot outdated = new Ballot(copy.ballot().term(), copy.ballot().vote(), true);
    disk = new Recovered(outdated, copy.snapshot(), copy.entries());
  }

  /// Lets the write under way reach the disk.
  Stored sync() {
    Effect.Store write = writing;
    writing = null;
    if (!full && write.snapshot() != null) {
      disk = new Recovered(write.ballot(), write.snapshot(), write.behindSnapshot());
      return new Stored(true, true, false);
    }
    boolean fits =
        !full
            || write.entries().stream()
                .noneMatch(each -> each.operation() instanceof Operation.Proposed);
    List<LogEntry> entries = new ArrayList<>(disk.entries());
    if (fits && !write.entries().isEmpty()) {
      entries.removeIf(entry -> entry.index() >= write.entries().getFirst().index());
      entries.addAll(write.entries());
    }
    disk = new Recovered(write.ballot(), disk.snapshot(), entries);
    return new Stored(false, fits, full);
  }

  boolean hasOnDisk(LogEntry entry) {
    int at = (int) (entry.index() - disk.snapshot().index() - 1);
    return at < 0 || (at < disk.entries().size() && disk.entries().get(at).term() == entry.term());
  }

  private static Recovered empty(VoterSet founders) {
    return new Recovered(Ballot.FIRST, LogSnapshot.first(founders), List.of());
  }
}
