package barnabas.coordinator.transaction;

import barnabas.coordinator.engine.Callback;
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

/// What the parts of one transaction coordinator share. Owned by its loop.
///
/// @param name names the coordinator in logs
record TransactionContext(
    String name, Loop loop, Engine<StoredTransactions, TransactionEvent> engine) {
  /// The newest state, committed or not.
  StoredTransactions stored() {
    return engine.state();
  }

  /// Submits a command.
  ///
  /// @param refused makes the answer if the command is not taken, or its events may be lost
  /// @param answer hears once, when all that the answer depends on is committed
  <A> void submit(
      MachineCommand<StoredTransactions, TransactionEvent, A> command,
      Function<ErrorCode, A> refused,
      Consumer<A> answer) {
    engine.submit(
        command,
        Callback.<A>of(
            answer, refusal -> answer.accept(refused.apply(Coordinator.errorOf(refusal)))));
  }

  /// Appends and applies events that nobody waits for. If they are lost, the next load finds their
  /// work undone.
  ///
  /// @return false if the log takes none now
  boolean store(List<TransactionEvent> events) {
    return engine.submit(_ -> Decision.of(events, true), Callback.<Boolean>of(_ -> {}, _ -> {}))
        != null;
  }

  /// Names a transactional id in logs.
  String nameOf(String transactionalId) {
    return name + ": transactional id " + MembershipChanges.printable(transactionalId);
  }
}
