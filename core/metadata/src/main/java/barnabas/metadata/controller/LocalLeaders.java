package barnabas.metadata.controller;

import barnabas.metadata.command.Handover;
import java.util.List;
import java.util.function.Consumer;

/// The partition leaders on this node, before a planned leader change (ADR 21). To drain a leader
/// is to pause its appends until its successor has its whole log. Called and answered on the
/// quorum's loop.
public interface LocalLeaders {

  /// A drain before an election or the end of a reassignment takes at most so long.
  long DRAIN_MS_MAX = 1_000;

  /// Drains some leaders. They take appends again by themselves if they stay leaders.
  ///
  /// @param drained gets those that were drained in time, and in their partition epoch
  void drain(List<Handover> handovers, Consumer<List<Handover>> drained);

  /// Drains all leaders, present and future ones, for any successor. They take no more appends.
  ///
  /// @param done runs when all are drained, or after a bounded time
  void drainForShutdown(Runnable done);
}
