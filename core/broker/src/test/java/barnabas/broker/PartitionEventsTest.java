package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.shard.Shard;
import barnabas.coordinator.engine.EventLog;
import barnabas.coordinator.engine.PartitionEvents;
import barnabas.coordinator.engine.ProducerIdentity;
import barnabas.coordinator.engine.RecordCodec;
import barnabas.replica.Partition;
import barnabas.replica.model.Marker;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Refusal;
import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A partition of a real broker as the log of a coordinator.
class PartitionEventsTest {
  private final List<String> seen = new ArrayList<>();

  @Test
  void whatIsNotYetCommittedAndMarkersThatComeMeanwhileAreReplayedToo() {
    OneNode node = new OneNode(new SimWorld(1, SimTuning.ROUGH));
    Uuid topic = node.createTopic("state", 1);
    Shard owner = node.owner(topic, 0);
    Partition partition = owner.partitions().find(topic, 0);
    assertThat(node.world.runUntil(() -> partition.log() != null, 10_000)).isTrue();
    PartitionEvents<String> events =
        new PartitionEvents<>(owner.loop(), partition, owner.logs(), new Words());

    owner
        .loop()
        .post(
            () -> {
              events.append(List.of("one", "two"), null);
              events.append(List.of("three"), new ProducerIdentity(7, (short) 0));
              events.replay(new Noted());
              partition.appendMarker(new Marker(7, (short) 0, true, 0, false, 1, -1), _ -> {});
            });
    node.world.runUntil(() -> seen.contains("done at 4"), 10_000);

    assertThat(seen).containsExactly("one", "two", "[three] of 7", "7 commits", "done at 4");
  }

  private final class Noted implements EventLog.Replay<String> {
    @Override
    public void events(List<String> events) {
      seen.addAll(events);
    }

    @Override
    public void pending(long producerId, List<String> events) {
      seen.add(events + " of " + producerId);
    }

    @Override
    public void marked(long producerId, boolean committed) {
      seen.add(producerId + (committed ? " commits" : " aborts"));
    }

    @Override
    public void done(long nextOffset) {
      seen.add("done at " + nextOffset);
    }

    @Override
    public void failed(Refusal refusal) {
      seen.add("failed: " + refusal.reason());
    }
  }

  private static final class Words implements RecordCodec<String> {
    @Override
    public KeyValue encode(String event) {
      return new KeyValue(ByteBuffer.wrap(event.getBytes(StandardCharsets.UTF_8)), null);
    }

    @Override
    public String decode(ByteBuffer key, ByteBuffer value) {
      return StandardCharsets.UTF_8.decode(key.duplicate()).toString();
    }
  }
}
