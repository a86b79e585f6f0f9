package barnabas.tools.reassignment;

import barnabas.admin.cluster.MoveThrottle;
import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.facts.Move;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ReassignmentAdmin;
import barnabas.client.ReassignmentAdmin.Assignments;
import barnabas.client.ReassignmentAdmin.Refusal;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.tools.output.ShutdownHook;
import barnabas.tools.output.Terminal;
import barnabas.wire.ErrorCode;
import barnabas.world.Backoff;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Executes reassignments, and waits until none is left in the cluster. Owned by one command; the
/// Ctrl-C handler only sets a stop flag.
final class Mover {
  private static final Backoff BACKOFF = new Backoff(20, 500);
  private static final long METADATA_LAG_MS = 300;
  private static final long MEASURE_NANOS = 1_000_000_000L;
  private static final long STOP_SECONDS_MAX = 10;

  private final BlockingAdmin admin;
  private final Terminal terminal;
  private final MoveThrottle throttle;
  private final String reason;
  private final StartedMoves started = new StartedMoves();

  private volatile boolean interrupted;

  /// @param reason for the controller's log
  Mover(BlockingAdmin admin, Terminal terminal, MoveThrottle throttle, String reason) {
    this.admin = admin;
    this.terminal = terminal;
    this.throttle = throttle;
    this.reason = reason;
  }

  /// Skips partitions that another client has changed since they were planned.
  void execute(List<Move> moves) {
    var ended = new CountDownLatch(1);
    try (var _ = new ShutdownHook(() -> interrupt(ended))) {
      try (var progress = new MoveProgress(terminal, System::nanoTime)) {
        follow(new MoveQueue(moves), progress);
        throttle.remove();
      } catch (ToolFailure failure) {
        String line = failure.getMessage() + abandon();
        if (interrupted) {
          terminal.message(line);
        }
        throw new ToolFailure(line);
      } finally {
        ended.countDown();
      }
    }
  }

  /// Cancels those of these moves that have not ended.
  static void cancel(BlockingAdmin admin, Collection<TopicPartition> partitions, String reason) {
    if (!partitions.isEmpty()) {
      requireAccepted(
          admin.change(
              (one, reply) -> new ReassignmentAdmin(one).cancel(partitions, reason, reply)));
    }
  }

  private void follow(MoveQueue queue, MoveProgress progress) {
    DiskSnapshot disks = null;
    long measuredNanos = System.nanoTime();
    long pauseMs = BACKOFF.firstMs();
    while (!interrupted) {
      Assignments now = observe();
      started.retain(now);
      if (now.moves().isEmpty() && queue.waiting().isEmpty()) {
        return;
      }
      if (disks == null || System.nanoTime() - measuredNanos >= MEASURE_NANOS) {
        disks = DiskSnapshot.of(admin, now.topology().brokers().keySet());
        measuredNanos = System.nanoTime();
      }
      List<Move> underWay = underWay(now, disks);
      List<Move> left = joined(underWay, queue.waiting());
      progress.report(
          left.size(), left.stream().mapToLong(disks::remainingBytes).sum(), awaited(now));
      List<Move> next =
          queue.take(underWay).stream().filter(move -> isAsPlanned(move, now)).toList();
      throttle.cover(joined(underWay, next));
      begin(next, now.topology());
      pauseMs = next.isEmpty() ? BACKOFF.nextMs(pauseMs) : BACKOFF.firstMs();
      admin.pause(pauseMs);
    }
    throw new ToolFailure("interrupted");
  }

  private Assignments fetchAssignments() {
    return admin.ask((one, reply) -> new ReassignmentAdmin(one).assignments(true, reply));
  }

  /// Fetches the assignments, and fails if another client cancelled or changed a move, so that no
  /// further moves start. A deleted topic looks the same while the broker's metadata lags, so they
  /// are fetched once more first.
  private Assignments observe() {
    for (int attempt = 1; ; attempt++) {
      Assignments now = fetchAssignments();
      Move disturbed = started.firstDisturbed(now);
      if (disturbed == null) {
        return now;
      }
      if (attempt > 1) {
        throw new ToolFailure(
            "another client has cancelled or changed the move of " + disturbed.partition());
      }
      admin.pause(METADATA_LAG_MS);
    }
  }

  private static boolean isAsPlanned(Move move, Assignments now) {
    return now.target(move.partition()).equals(move.from());
  }

  private void begin(List<Move> moves, Topology topology) {
    if (moves.isEmpty()) {
      return;
    }
    moves.forEach(move -> started.add(move, topology));
    Map<TopicPartition, List<Integer>> targets =
        moves.stream().collect(Collectors.toMap(Move::partition, Move::to));
    requireAccepted(
        admin.change((one, reply) -> new ReassignmentAdmin(one).reassign(targets, reason, reply)));
  }

  /// Cancels throttled moves after a failure. Nothing would remove their throttle later, and
  /// without it they would exceed the operator's rate.
  ///
  /// @return the suffix of the error message
  private String abandon() {
    if (!throttle.isWanted()) {
      return "; moves in progress continue, and the same command does the rest";
    }
    try {
      Assignments now = fetchAssignments();
      Set<TopicPartition> own = started.undisturbed(now);
      cancel(admin, own, reason + " has stopped");
      if (!own.containsAll(now.moves().keySet())) {
        return "; the throttle stays for the moves of other commands: see './barnabas cluster moves'";
      }
      throttle.remove();
      return "; unfinished moves are cancelled, and the same command does the rest";
    } catch (ToolFailure failure) {
      return "; the throttle stays until the command is run again (" + failure.getMessage() + ")";
    }
  }

  private void interrupt(CountDownLatch ended) {
    interrupted = true;
    try {
      if (!ended.await(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
        terminal.message("the cluster does not answer; run the same command again later");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// A topic may be deleted, and a move may end, at any time.
  private static void requireAccepted(List<Refusal> refusals) {
    for (Refusal one : refusals) {
      if (one.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
          && one.code() != ErrorCode.NO_REASSIGNMENT_IN_PROGRESS) {
        throw new ToolFailure(
            one.partition() + ": " + BlockingAdmin.errorMessage(one.code(), one.words()));
      }
    }
  }

  private static List<Move> underWay(Assignments now, DiskSnapshot disks) {
    List<Move> moves = new ArrayList<>();
    now.moves().forEach((name, one) -> moves.add(Move.of(name, one, disks.copyBytes(name))));
    return moves;
  }

  /// The brokers that are down, and that moves copy to or would have to copy from.
  private static Set<Integer> awaited(Assignments now) {
    Set<Integer> needed = new TreeSet<>();
    now.moves()
        .forEach(
            (name, one) ->
                needed.addAll(
                    now.topology().leader(name) == Topology.NO_LEADER
                        ? one.replicas()
                        : one.target()));
    needed.removeAll(now.topology().brokers().keySet());
    return needed;
  }

  private static List<Move> joined(List<Move> some, List<Move> others) {
    return Stream.concat(some.stream(), others.stream()).toList();
  }
}
