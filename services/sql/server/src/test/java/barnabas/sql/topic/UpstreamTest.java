package barnabas.sql.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Job;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A join's wait for a query that has one record left to read, on a real broker.
class UpstreamTest extends BrokerFixture {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private final Topics topics = new Topics(cluster);

  @BeforeEach
  void fallBehind() {
    broker.createTopic("orders", 1);
    try (var producer = cluster.producer()) {
      producer.send("orders", "a", "{}").join();
    }
    topics.commit(Job.group("Q"), Map.of(ORDERS, 0L));
  }

  @AfterEach
  void closeTopics() {
    topics.close();
  }

  @Test
  void aFailedLookupDoesNotCountAsCaughtUp() {
    broker.on(ApiKey.LIST_OFFSETS).answer(ErrorCode.UNKNOWN_SERVER_ERROR);

    var ends = new Upstream(List.of("Q"), Set.of(), Set.of()).ends(topics, List.of(), () -> true);

    assertThatThrownBy(() -> Topics.await(ends)).hasMessageStartingWith("The broker rejected");
  }

  @Test
  void aDeletedTopicIsLeftOutAndTheOthersAreStillWaitedFor() {
    // Without it, the client would ask for a minute.
    broker.on(ApiKey.LIST_OFFSETS).answer(ErrorCode.UNKNOWN_SERVER_ERROR);

    var ends = Upstream.endsOfExisting(topics, List.of(ORDERS, new TopicPartition("gone", 0)));

    assertThat(Topics.await(ends)).isEqualTo(Map.of(ORDERS, 1L));
  }

  @Test
  void aTableInAViewIsAwaitedToo() {
    var ends = Upstream.NONE.withTables(Set.of("orders")).ends(topics, List.of(), () -> true);

    assertThat(Topics.await(ends).written()).isEqualTo(Map.of(ORDERS, 1L));
  }
}
