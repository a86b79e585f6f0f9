package barnabas.sim.mutant;

import static barnabas.sim.mutant.Mutation.gives;
import static barnabas.sim.mutant.Mutation.leavesOut;
import static barnabas.sim.mutant.Safeguard.late;

import barnabas.sim.scenario.Seeds;
import java.util.List;
import java.util.stream.Stream;

/// Mutation tests for queues. Each [Safeguard] removes one safety mechanism from the product, and
/// the simulator must then fail a check.
final class QueueSafeguards {
  private static final String SHARE = "broker.share.";

  private QueueSafeguards() {}

  static List<Safeguard> all() {
    return Stream.of(
            late("load the unfinished records", gives(SHARE + "PendingRecords", "load", null)),
            late("store an acceptance", leavesOut(SHARE + "PendingRecords", "set", "set", null)),
            late(
                "wait for an earlier leader's locks",
                leavesOut(SHARE + "Locks", "restored", "lockMs", 0)),
            late("delay a retry", leavesOut(SHARE + "Locks", "retry", "backoffMs", 0)),
            late("delay a scheduled record", leavesOut(SHARE + "Dispatcher", "admit", "dueMs", 0)),
            late(
                "block the later records of a key",
                leavesOut(SHARE + "Dispatcher", "admit", "keyHash", 0)),
            late("write dead letters", leavesOut(SHARE + "Locks", "archive", "hasDeadLetters", 0)),
            late("load the plan of dead letters", gives(SHARE + "DeadLetters", "restore", null)),
            late("skip aborted records", gives(SHARE + "Chunk", "isAborted", 0)))
        .map(each -> each.in(Seeds.QUEUES))
        .toList();
  }
}
