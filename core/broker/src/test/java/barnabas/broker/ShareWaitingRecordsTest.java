package barnabas.broker;

import static barnabas.broker.ShareCaller.ACCEPT;
import static barnabas.broker.ShareCaller.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.Mutant;
import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Records wait in a queue while they are deleted, or while the clock is set back.
final class ShareWaitingRecordsTest extends ShareFixture {
  private static final long YEAR_MS = 365 * 86_400_000L;

  @ParameterizedTest
  @ValueSource(ints = {ACCEPT, RELEASE})
  void deletedRecordsBehindAHeldOneAreNotDelivered(int verdict) {
    configure("share.key.ordering.enable", "true");
    produce("k", "k", "k", "k");
    ShareCaller holder = member();
    ShareCaller other = member();
    assertThat(holder.fetch(1)).containsExactly("0x1");

    deleteBefore(3);
    assertThat(other.fetch(10, 1_500)).isEmpty();
    holder.must(verdict, 0, 0);

    assertThat(other.fetch(10)).containsExactly("3x1");
  }

  @Test
  void cachedRecordsAreNotDeliveredRightAfterTheirDeletion() {
    produce("a", "b", "c");
    ShareCaller worker = member();
    assertThat(worker.fetch(1)).containsExactly("0x1");

    deleteBefore(2);

    assertThat(worker.fetch(10)).containsExactly("2x1");
  }

  @Test
  void aDeletedRecordDoesNotBlockItsKeyDuringItsBackoff() {
    configure("share.key.ordering.enable", "true");
    configure("share.retry.backoff", "5m");
    produce("k", "k");
    ShareCaller worker = member();
    assertThat(worker.fetch(1)).containsExactly("0x1");

    deleteBefore(1);
    node.world.runFor(1_500);
    worker.must(RELEASE, 0, 0);

    assertThat(worker.fetch(10, 2_000)).containsExactly("1x1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryDoesNotWaitForTheTimeOfAWrongClock(boolean restarts) {
    configure("share.retry.backoff", "1s");
    produce("a");
    ShareCaller worker = member();
    assertThat(worker.fetch(1)).containsExactly("0x1");

    node.machine.jumpWall(YEAR_MS);
    worker.must(RELEASE, 0, 0);
    node.machine.jumpWall(-YEAR_MS);
    if (restarts) {
      restart();
    }

    assertThat(member().fetch(1)).isEmpty();
    node.world.runFor(33_000);
    assertThat(member().fetch(1)).containsExactly("0x2");
  }

  @ParameterizedTest
  @CsvSource({"limited, true", "unchanged, false"})
  void aTestRevealsAnUnlimitedDelay(String method, boolean fails) throws Exception {
    Object test = new Mutant("broker.share.Locks", method, "broker").create(getClass());

    assertThat(Mutant.fails(test, "aRetryDoesNotWaitForTheTimeOfAWrongClock", false))
        .isEqualTo(fails);
  }

  private void deleteBefore(long offset) {
    var partition = new DeleteRecordsRequest.DeleteRecordsPartition(0, offset);
    var request =
        new DeleteRecordsRequest(
            List.of(new DeleteRecordsRequest.DeleteRecordsTopic("jobs", List.of(partition))),
            5_000);
    assertThat(ErrorCode.firstIn(node.caller().call(request, DeleteRecordsResponse.class)))
        .isEqualTo(ErrorCode.NONE);
  }
}
