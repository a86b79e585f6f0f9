package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Coordinator;
import barnabas.coordinator.engine.Decision;
import barnabas.coordinator.engine.Engine;
import barnabas.coordinator.engine.MachineCommand;
import barnabas.coordinator.membership.MembershipChanges;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// The shared context of one transaction coordinator. Owned by its loop.
///
/// @param name the coordinator's name in logs
record TransactionContext(
    String name, Loop loop, Engine<StoredTransactions, TransactionEvent> engine) {
  /// Events in one batch: fits the smallest segment, even with the longest ids.
  static final int BATCH_MAX = 30;

  /// The newest state, committed or not.
  StoredTransactions stored() {
    return engine.state();
  }

  /// Submits a command.
  ///
  /// @param refused builds the response if the command is rejected, or its events may be lost
  /// @param answer called once, when all state that the response depends on is committed
  <A> void submit(
      MachineCommand<StoredTransactions, TransactionEvent, A> command,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    engine.submit(
        command, answer, refusal -> answer.accept(refused.apply(Coordinator.errorOf(refusal))));
  }

  /// Appends and applies events that no request waits for. If they are lost, the work is redone
  /// after the next load.
  ///
  /// @return false if the log rejects them
  boolean store(List<TransactionEvent> events) {
    return engine.submit(_ -> Decision.of(events, true), _ -> {}, _ -> {}) != null;
  }

  /// Names a transactional id in logs.
  String nameOf(String transactionalId) {
    return name + ": transactional id " + MembershipChanges.printable(transactionalId);
  }
}
