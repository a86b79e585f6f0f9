package barnabas.quorum.raft;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks the properties of figure 3 in the Raft paper, and those of syncs and reads, on all logs
/// and disks of a [Stage].
final class Invariants {
  private final Collection<Machine> machines;
  private final Map<Integer, NodeKey> leaders = new TreeMap<>();
  private final Map<Integer, Long> leaderEnds = new TreeMap<>();
  private final List<Committed> committed = new ArrayList<>();
  private final List<Read> reads = new ArrayList<>();

  /// @param term in which it was committed
  private record Committed(LogEntry entry, int term) {}

  private record Read(Raft at, int term, long round, long committedBefore) {}

  Invariants(Collection<Machine> machines) {
    this.machines = machines;
  }

  static void require(boolean holds, String invariant) {
    if (!holds) {
      throw new AssertionError("broken: " + invariant);
    }
  }

  int termsLed() {
    return leaders.size();
  }

  int committedCount() {
    return committed.size();
  }

  /// The state after so many committed entries.
  List<String> stateAt(long index) {
    List<String> words = new ArrayList<>();
    for (Committed each : committed.subList(0, (int) index)) {
      if (each.entry.operation() instanceof Operation.Proposed proposed) {
        words.add(Machine.word(proposed.bytes()));
      }
    }
    return words;
  }

  void readBegan(Machine machine, long round) {
    reads.add(new Read(machine.raft, machine.raft.ballot().term(), round, committed.size()));
  }

  /// Before an effect is carried out.
  void check(Machine machine, Effect effect) {
    switch (effect) {
      case Effect.Send send -> checkMessage(machine, send);
      case Effect.Store _ -> require(machine.writing == null, "one write at a time");
      case Effect.Apply apply -> checkApplied(machine, apply.entry());
      case Effect.Restore(LogSnapshot snapshot) ->
          require(
              snapshot.index() > machine.appliedIndex
                  && snapshot.pieces().stream()
                      .map(Machine::word)
                      .toList()
                      .equals(stateAt(snapshot.index())),
              "a snapshot is a later committed state");
      case Effect.Confirm confirm -> checkReads(machine, confirm.round());
      case Effect.Announce _, Effect.Halt _ -> {}
    }
  }

  /// After a step of one machine.
  void checkLogs(Machine machine) {
    RaftLog log = machine.raft.log();
    require(
        log.storedIndex() <= log.baseIndex() || machine.hasOnDisk(log.entry(log.storedIndex())),
        "what counts as stored is on the disk");
    for (Machine other : machines) {
      if (other.isUp() && other != machine) {
        checkMatching(log, other.raft.log());
      }
    }
    if (machine.raft.leads()) {
      checkLeader(machine, machine.raft.ballot().term());
    }
  }

  private void checkMessage(Machine machine, Effect.Send send) {
    if (send.message() instanceof VoteAnswer vote && vote.granted() && !vote.preVote()) {
      Ballot stored = machine.disk.ballot();
      require(stored.term() == vote.term() && stored.vote() != null, "a vote is synced first");
    } else if (send.message() instanceof Append append) {
      checkLeader(machine, append.term());
    }
  }

  private void checkLeader(Machine machine, int term) {
    RaftLog log = machine.raft.log();
    require(leaders.computeIfAbsent(term, _ -> machine.key).equals(machine.key), "election safety");
    Long before = leaderEnds.put(term, log.lastIndex());
    require(before == null || before <= log.lastIndex(), "a leader only appends");
    for (Committed each : committed.reversed()) {
      if (each.term <= term) {
        require(log.holds(each.entry.index(), each.entry.term()), "leader completeness");
        return;
      }
    }
  }

  private void checkApplied(Machine machine, LogEntry entry) {
    require(entry.index() == machine.appliedIndex + 1, "entries are applied in order");
    if (entry.index() > committed.size()) {
      RaftLog log = machine.raft.log();
      // The step that commits may also append the next change of voters.
      require(
          isOnMajority(entry, log.voters())
              || isOnMajority(entry, log.votersAt(log.lastIndex() - 1)),
          "what is committed is on a majority's disks");
      committed.add(new Committed(entry, machine.raft.ballot().term()));
    }
    LogEntry first = committed.get((int) entry.index() - 1).entry;
    require(EntryCodec.encode(first).equals(EntryCodec.encode(entry)), "state machine safety");
  }

  /// A disk that was lost since may have had it.
  private boolean isOnMajority(LogEntry entry, VoterSet voters) {
    long lacking =
        machines.stream()
            .filter(
                each ->
                    voters.votes(each.key)
                        && !each.disk.ballot().outdated()
                        && !each.hasOnDisk(entry))
            .count();
    return 2 * lacking < voters.voting().size();
  }

  private void checkReads(Machine machine, long round) {
    for (Read read : List.copyOf(reads)) {
      if (read.at == machine.raft && read.term == read.at.ballot().term() && read.round <= round) {
        require(machine.appliedIndex >= read.committedBefore, "a read sees all earlier commits");
        reads.remove(read);
      }
    }
  }

  private static void checkMatching(RaftLog one, RaftLog other) {
    boolean agreed = false;
    long first = Math.max(one.baseIndex(), other.baseIndex());
    for (long index = Math.min(one.lastIndex(), other.lastIndex()); index >= first; index--) {
      boolean agrees = one.termAt(index) == other.termAt(index);
      require(agrees || !agreed, "log matching");
      agreed = agrees;
    }
  }
}
