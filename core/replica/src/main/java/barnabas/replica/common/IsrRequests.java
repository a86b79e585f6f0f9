package barnabas.replica.common;

import barnabas.metadata.command.AlterIsr;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.ResignFromIsr;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Batches the ISR changes of one loop's replicas into controller commands, with one command in
/// flight. Owned by that loop.
///
/// A change is read when its command is built, so it is never stale. There are no retries here: a
/// replica repeats its request until the metadata shows the change.
public final class IsrRequests {
  private static final Logger LOG = LoggerFactory.getLogger(IsrRequests.class);
  private static final int TIMEOUT_MS = 2_000;
  private static final int PARTITIONS_MAX = 1_000;
  private static final int REASONS_MAX = 3;

  private final ReplicationContext context;
  private final SequencedSet<Proposer> altering = new LinkedHashSet<>();
  private final SequencedSet<Resigner> leaving = new LinkedHashSet<>();
  private boolean busy;

  /// A leader that wants its ISR changed.
  public interface Proposer {
    /// The change to request now; null if there is none.
    AlterIsr.@Nullable Change change();
  }

  /// A replica that may have to leave the ISR.
  public interface Resigner {
    /// Why it should resign now; null if it should not.
    @Nullable String reasonToResign();

    /// Notes that the request is being sent, and returns its entry.
    ResignFromIsr.Replica resign(String reason);
  }

  public IsrRequests(ReplicationContext context) {
    this.context = context;
  }

  public void alter(Proposer isr) {
    altering.add(isr);
    sendSoon();
  }

  public void resign(Resigner replica) {
    leaving.add(replica);
    sendSoon();
  }

  /// Resignations go first, so that the next leader inherits an ISR that has not shrunk.
  private void sendSoon() {
    if (!busy && !(altering.isEmpty() && leaving.isEmpty())) {
      busy = true;
      context
          .loop()
          .atTurnEnd(() -> submit(nextResignation(), () -> submit(nextAlterIsr(), this::sent)));
    }
  }

  private void sent() {
    busy = false;
    sendSoon();
  }

  private void submit(@Nullable Command<?> command, Runnable then) {
    if (command == null || context.isStopped()) {
      then.run();
      return;
    }
    context
        .cluster()
        .submit(
            command,
            TIMEOUT_MS,
            answer -> {
              LOG.debug("{} returned {}", command, answer);
              then.run();
            });
  }

  private @Nullable ResignFromIsr nextResignation() {
    List<ResignFromIsr.Replica> replicas = new ArrayList<>();
    Set<String> reasons = new LinkedHashSet<>();
    while (!leaving.isEmpty() && replicas.size() < PARTITIONS_MAX) {
      Resigner replica = leaving.removeFirst();
      String reason = replica.reasonToResign();
      if (reason != null) {
        reasons.add(reason);
        replicas.add(replica.resign(reason));
      }
    }
    return replicas.isEmpty()
        ? null
        : new ResignFromIsr(
            context.brokerId(),
            context.brokerEpoch(),
            replicas,
            String.join("; ", reasons.stream().limit(REASONS_MAX).toList()));
  }

  private @Nullable AlterIsr nextAlterIsr() {
    List<AlterIsr.Change> changes = new ArrayList<>();
    while (!altering.isEmpty() && changes.size() < PARTITIONS_MAX) {
      AlterIsr.Change change = altering.removeFirst().change();
      if (change != null) {
        changes.add(change);
      }
    }
    return changes.isEmpty()
        ? null
        : new AlterIsr(context.brokerId(), context.brokerEpoch(), changes);
  }
}
