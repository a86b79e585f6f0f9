package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.ports.SimObjectStore;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListOffsetsResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// ListOffsets with a slow store.
class TieredLookupTest {
  @ParameterizedTest
  @CsvSource({"0, 5, REQUEST_TIMED_OUT", "-3, 5, REQUEST_TIMED_OUT", "0, 0, NONE", "0, 9000, NONE"})
  void aSearchEndsAtTheRequestsTimeout(long timestampMs, int timeoutMs, ErrorCode expected) {
    var topic = new TieredTopic(1);
    topic.write(10);
    topic.awaitOnlyRemote();
    topic.store.faults(new SimObjectStore.Faults(0, 0, 0, 0, 1_000));

    var response =
        topic.call(
            Requests.listOffsets("t", timestampMs).withTimeoutMs(timeoutMs),
            10,
            ListOffsetsResponse.class);
    topic.nodes.world.runFor(10_000);

    assertThat(response.topics().getFirst().partitions().getFirst().errorCode())
        .isEqualTo(expected.code());
  }
}
