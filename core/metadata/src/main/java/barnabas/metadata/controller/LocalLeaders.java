package barnabas.metadata.controller;

import barnabas.metadata.command.Handover;
import java.util.List;
import java.util.function.Consumer;

/// Prepares this node's partition leaders for a planned leader change (ADR 21): each *drains*, that
/// is, pauses appends until its successor has the whole log. Called and answered on the quorum's
/// loop.
public interface LocalLeaders {

  /// A drain before an election or the end of a reassignment takes at most this long.
  long DRAIN_MS_MAX = 1_000;

  /// Drains some leaders. They accept appends again by themselves if they stay leaders.
  ///
  /// @param drained gets those that were drained in time, and in their partition epoch
  void drain(List<Handover> handovers, Consumer<List<Handover>> drained);

  /// Drains all leaders, present and future ones, for any successor. They take no more appends.
  ///
  /// @param done runs when all are drained, or after a bounded time
  void drainForShutdown(Runnable done);
}
