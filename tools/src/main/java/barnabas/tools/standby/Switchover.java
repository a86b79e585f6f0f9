package barnabas.tools.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.KeptGroups;
import barnabas.tools.transfer.TopicSelection;
import barnabas.wire.ErrorCode;
import java.util.List;

/// Swaps the roles of a primary and its standby, and loses nothing. The roles show how far an
/// interrupted run has come, so the same command continues it.
///
/// | step | primary | standby |
/// |---|---|---|
/// | catch up | primary | switching |
/// | end the transactions, copy the rest | closing, closed | switching |
/// | promote | closed | promoting, primary |
/// | rejoin | standby | primary |
///
/// @param standbyAddress how the former primary's operator reaches the new one
record Switchover(
    Site primary, Site standby, String standbyAddress, CopierOptions options, KeptGroups kept) {

  /// Producers are refused only once a round is this short.
  private static final long SHORT_ROUND_MS = 3_000;

  private static final long WITHOUT_POINT_MS_MAX = 30_000;
  private static final int SLOW_ROUNDS_MAX = 10;
  private static final long RETRY_MS = 200;

  /// @throws ToolFailure unless the clusters are a pair whose roles can be swapped, or have been
  void check() {
    StandbyState from = primary.state();
    StandbyState to = standby.state();
    Pairing.requireDistinct(from, to);
    if (!Pairing.follows(to, from) || to.role() == Role.CLOSING || to.role() == Role.CLOSED) {
      throw new ToolFailure("-b must name the standby of the cluster that --from names");
    } else if (from.isPrimary() && (to.isPrimary() || to.role() == Role.PROMOTING)) {
      throw new ToolFailure(
          "the standby was promoted while its source was open; './barnabas standby rejoin' makes the source a standby");
    } else if (!from.role().isCopy()) {
      new Closing(primary).check();
      primary.store(from.next(Role.CLOSING, primary.holder(), from.source()), true);
    }
  }

  /// The primary's topics that are not copied. They stay where they are, and refuse producers.
  List<String> unselectedTopics() {
    TopicSelection selection = TopicSelection.parse(standby.state().source().selection());
    return primary.topics().keySet().stream().filter(name -> !selection.needs(name)).toList();
  }

  void run() {
    check();
    if (standby.state().role().mayBecome(Role.SWITCHING)) {
      try (Claim claim = standby.claimAs(Role.SWITCHING)) {
        copyAll(claim);
      }
    }
    new Promotion(standby, kept, false).run();
    if (primary.state().role() != Role.STANDBY) {
      new Rejoin(primary, standby, standbyAddress).run(null);
    }
  }

  /// Opens the primary again, as long as the promotion has not begun.
  void cancel() {
    check();
    StandbyState to = standby.state();
    if (!to.role().mayBecome(Role.STANDBY) || to.isPrimary()) {
      throw new ToolFailure("the promotion has begun, so the switch can only be finished");
    }
    // This fences a running switch before the primary accepts records again.
    standby.setRole(to, Role.STANDBY);
    StandbyState from = primary.state();
    if (!from.isPrimary()) {
      primary.setRole(from, Role.PRIMARY);
    }
  }

  private void copyAll(Claim claim) {
    Copier copier;
    try {
      copier = new Copier(primary.endpoint(), claim, options);
      catchUp(copier);
    } catch (ToolFailure failure) {
      if (!Claim.isFenced(failure) && primary.state().isPrimary()) {
        standby.setRole(claim.state(), Role.STANDBY);
      }
      throw failure;
    }
    new Closing(primary).close().close();
    copier.refreshSettings();
    awaitPoint(copier);
    // From here on a cancellation fails, and one that came before makes this fail.
    standby.setRole(claim.state(), Role.PROMOTING);
  }

  private void catchUp(Copier copier) {
    for (int slow = 0; awaitPoint(copier) > SHORT_ROUND_MS; slow++) {
      if (slow == SLOW_ROUNDS_MAX) {
        throw new ToolFailure("the standby does not catch up; reduce the load, and try again");
      }
    }
    List<String> busy = copier.refusedGroups().stream().filter(each -> !kept.has(each)).toList();
    if (!busy.isEmpty()) {
      throw new ToolFailure(PromotionPlan.whyBusy(busy));
    }
    copier.warnings().forEach(standby.notes()::add);
  }

  /// @return how long the last round has taken
  private long awaitPoint(Copier copier) {
    Endpoint clock = standby.endpoint();
    for (long waitedMs = 0; ; waitedMs += RETRY_MS) {
      long beganMs = clock.monotonicMs();
      Copier.Round round = copier.round();
      long tookMs = clock.monotonicMs() - beganMs;
      if (round.hasStoredPoint()) {
        return tookMs;
      }
      waitedMs += Math.min(tookMs, WITHOUT_POINT_MS_MAX / 3);
      if (waitedMs > WITHOUT_POINT_MS_MAX) {
        throw new ToolFailure(ErrorCode.REQUEST_TIMED_OUT, round.obstacle());
      }
      clock.pause(RETRY_MS);
    }
  }
}
