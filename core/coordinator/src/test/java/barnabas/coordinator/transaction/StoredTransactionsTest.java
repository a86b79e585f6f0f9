package barnabas.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.world.HeapAccount;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A transition that is a bug in a command is accepted from a log, which may lack records.
class StoredTransactionsTest {
  private final StoredTransactions stored =
      new StoredTransactions(new TransactionMemory(HeapAccount.alone(1 << 20)));
  private final Transaction ongoing = atEpoch(5).with(List.of(), false, 0);

  @Test
  void anEpochDecreasesOnlyInAReplay() {
    assertOnlyReplayed(atEpoch(5), atEpoch(4));
  }

  @Test
  void anOpenTransactionEndsWithoutItsMarkersOnlyInAReplay() {
    Transaction committing = ongoing.prepared(true, false, 0);

    assertOnlyReplayed(ongoing, null);
    assertOnlyReplayed(ongoing, committing.completed(0));
    assertOnlyReplayed(committing, ongoing);
    assertOnlyReplayed(ongoing.prepared(false, false, 0), committing.completed(0));
  }

  private void assertOnlyReplayed(Transaction before, @Nullable Transaction next) {
    stored.apply(new TransactionEvent("id", before));
    var event = new TransactionEvent("id", next);

    assertThatIllegalStateException().isThrownBy(() -> stored.checkTransition(event));
    stored.apply(event);

    assertThat(stored.find("id")).isEqualTo(next);
  }

  private static Transaction atEpoch(int epoch) {
    return Transaction.UNUSED.started(
        new ProducerIdentity(1, (short) epoch), ProducerIdentity.NONE, 1, 0);
  }
}
