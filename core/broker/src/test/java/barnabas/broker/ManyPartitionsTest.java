package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.config.ConfigResource;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that work which is shared among partitions, or done in steps, covers every partition.
class ManyPartitionsTest {
  private static final String LARGE = "x".repeat(2_000);

  private final Nodes nodes = new Nodes(new SimWorld(1), 1);

  @Test
  void theLastOfManyLogsIsMadeAndSwept() {
    int last = 1_099;
    nodes.createTopic("many", last + 1, "retention.ms", "1");
    nodes.world.runFor(5_000);
    assertThat(nodes.produce("many", last, "a")).isEqualTo(ErrorCode.NONE);

    nodes.world.runFor(400_000);

    long start = nodes.poll(1, "many", last, partition -> partition.log().startOffset());
    assertThat(start).isEqualTo(1);
  }

  @Test
  void sharedSettingsFollowTheConfigsOfTopicAndBroker() {
    nodes.createTopic("a", 1);
    nodes.createTopic("b", 1);

    set(ConfigResource.topic("a"), "max.message.bytes", "1000");
    assertThat(nodes.produce("a", 0, LARGE)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);
    assertThat(nodes.produce("b", 0, LARGE)).isEqualTo(ErrorCode.NONE);

    set(ConfigResource.ALL_BROKERS, "message.max.bytes", "1000");
    assertThat(nodes.produce("b", 0, LARGE)).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE);

    set(ConfigResource.broker(1), "message.max.bytes", "9000");
    assertThat(nodes.produce("b", 0, LARGE)).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void aTopicMadeAnewHasNoSettingsOfItsPredecessor() {
    nodes.createTopic("a", 1, "max.message.bytes", "1000");

    nodes.submit(new DeleteTopics(List.of(new DeleteTopics.Wanted("a", Uuid.ZERO))));
    nodes.createTopic("a", 1, "retention.ms", "-1");

    assertThat(nodes.produce("a", 0, LARGE)).isEqualTo(ErrorCode.NONE);
  }

  private void set(ConfigResource resource, String key, String value) {
    nodes.configure(resource, key, value);
    nodes.world.runFor(100);
  }
}
