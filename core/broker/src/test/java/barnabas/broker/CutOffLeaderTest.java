package barnabas.broker;

import static barnabas.broker.ThreeReplicas.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.wire.DeleteRecordsRequest;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsPartition;
import barnabas.wire.DeleteRecordsRequest.DeleteRecordsTopic;
import barnabas.wire.DeleteRecordsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FetchResponse;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataResponse;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the responses of a leader that clients can reach but other nodes cannot.
class CutOffLeaderTest {
  private final ThreeReplicas three = new ThreeReplicas();
  private final Caller caller = three.nodes.caller(1);

  @BeforeEach
  void cutOff() {
    three.commit("a");
    three.nodes.isolate(1);
  }

  @Test
  void aConsumerReadsWhatIsThereAndIsThenSentToTheOthers() {
    three.world.runFor(9_000);

    assertThat(fetch(caller, 0)).isEqualTo(ErrorCode.NONE);
    assertThat(brokers(caller)).containsExactly(1, 2, 3);
    assertThat(fetch(caller, 1)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(brokers(caller)).containsExactly(2, 3);
    assertThat(caller.awaitClosed()).isTrue();
    assertThat(brokers(three.nodes.caller(1))).containsExactly(1, 2, 3);
  }

  @Test
  void aProducerIsSentToTheOthers() {
    var sent = three.send(1, -1, "x");

    assertThat(sent.error()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(brokers(sent.caller())).containsExactly(2, 3);
  }

  @Test
  void aConsumerThatHasReadOnAtTheSuccessorKeepsItsPosition() {
    three.awaitIsr(2, 3);
    three.commit("b");

    assertThat(fetch(caller, 2)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    assertThat(fetch(three.nodes.caller(three.leader()), 3))
        .isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void aDeletionWaitsAsLongAsItsRequestSays() {
    var topic =
        new DeleteRecordsTopic(
            TOPIC, List.of(new DeleteRecordsPartition(0, 1, List.of())), List.of());
    long beganNanos = three.world.nanos();

    var answer =
        caller.call(
            DeleteRecordsRequest.DEFAULT.withTimeoutMs(2_000).withTopics(List.of(topic)),
            DeleteRecordsResponse.class);

    assertThat(answer.topics().getFirst().partitions().getFirst().errorCode())
        .isEqualTo(ErrorCode.REQUEST_TIMED_OUT.code());
    assertThat((three.world.nanos() - beganNanos) / 1_000_000).isBetween(2_000L, 3_500L);
  }

  private static ErrorCode fetch(Caller from, long offset) {
    return ErrorCode.of(
        OneNode.only(from.call(OneNode.fetch(TOPIC, 0, offset), 4, FetchResponse.class))
            .errorCode());
  }

  private static List<Integer> brokers(Caller from) {
    return from
        .call(MetadataRequest.DEFAULT.withTopics(null), MetadataResponse.class)
        .brokers()
        .stream()
        .map(each -> each.nodeId())
        .toList();
  }
}
