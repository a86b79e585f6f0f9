package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.shard.Shard;
import barnabas.log.PartitionLog;
import barnabas.log.ReadResult;
import barnabas.metadata.command.MovePartitions;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.PartitionState;
import barnabas.record.BatchBuilder;
import barnabas.replica.Partition;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.ProduceResponse;
import barnabas.world.Outcome;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Assertions;

/// One partition on brokers 1, 2 and 3, led by 1 at first, with `min.insync.replicas` 2.
public final class ThreeReplicas {
  public static final String TOPIC = "flights";

  public final SimWorld world = new SimWorld(1, SimTuning.CALM);
  public final Nodes nodes;

  public ThreeReplicas() {
    this(3, Map.of());
  }

  /// @param count of nodes; all vote
  ThreeReplicas(int count, Map<String, String> settings) {
    nodes = new Nodes(world, count, count, settings);
    create();
  }

  public void create() {
    create(TOPIC, 1);
  }

  /// Makes a topic whose partitions are all placed in the same way.
  void create(String topic, int partitions) {
    nodes.submit(Requests.assignTopic(topic, partitions, List.of(1, 2, 3)));
    world.runFor(200);
  }

  void configure(ConfigResource resource, String key, String value) {
    nodes.configure(resource, key, value);
    world.runFor(20);
  }

  /// Begins a reassignment.
  void move(Integer... target) {
    nodes.submit(
        new MovePartitions(
            List.of(new MovePartitions.Wanted(TOPIC, 0, List.of(target))), true, "a test"));
  }

  public PartitionState state() {
    return nodes.state(TOPIC, 0);
  }

  public int leader() {
    return state().leader();
  }

  public void commit(String... values) {
    assertThat(nodes.produce(TOPIC, 0, values)).isEqualTo(ErrorCode.NONE);
  }

  /// Sends a batch, and gives it a moment to arrive.
  public Sent send(int broker, int acks, ByteBuffer batch) {
    Caller caller = nodes.caller(broker);
    int id = caller.send(OneNode.produce(TOPIC, 0, (short) acks, batch), 9);
    world.runFor(20);
    return new Sent(caller, id);
  }

  public Sent send(int broker, int acks, String... values) {
    return send(broker, acks, OneNode.batch(values));
  }

  /// One record of an idempotent producer.
  public static ByteBuffer idempotent(int sequence) {
    return new BatchBuilder()
        .producer(7, (short) 0, sequence)
        .append(SimNode.WALL_START_MS, null, ByteBuffer.allocate(1))
        .build()
        .bytes();
  }

  /// Cuts two brokers' links for replication, but not those of the quorum.
  public void cut(int one, int other) {
    world.wires().cutDirection(Nodes.host(one), Nodes.host(other), 9092);
    world.wires().cutDirection(Nodes.host(other), Nodes.host(one), 9092);
  }

  public SimMedium disk(int broker) {
    return nodes.machine(broker).medium("data");
  }

  public void freezeDisk(int broker, long ms) {
    disk(broker).freezeUntil(world.nanos() + ms * 1_000_000);
  }

  public <T> T poll(int broker, Function<Partition, T> poll) {
    return nodes.poll(broker, TOPIC, 0, poll);
  }

  /// Puts a question to a replica. The list gets the answer when it comes.
  public <T> List<T> ask(int broker, BiConsumer<Partition, Consumer<T>> question) {
    List<T> answers = new ArrayList<>();
    return poll(
        broker,
        partition -> {
          question.accept(partition, answers::add);
          return answers;
        });
  }

  /// Gives the milliseconds that it took.
  public long awaitIsr(Integer... members) {
    long began = world.nanos();
    nodes.await("the ISR is " + List.of(members), () -> state().isr().equals(List.of(members)));
    long tookMs = (world.nanos() - began) / 1_000_000;
    world.runFor(20);
    return tookMs;
  }

  /// Waits until all are in sync, and compares their logs byte for byte.
  public void assertAllHave(long endOffset) {
    awaitIsr(1, 2, 3);
    world.runFor(500);
    for (int broker = 1; broker <= 3; broker++) {
      assertThat(poll(broker, Partition::knownHighWatermark)).isEqualTo(endOffset);
      assertThat(bytes(broker)).isEqualTo(bytes(leader()));
    }
  }

  private byte[] bytes(int broker) {
    Shard shard = nodes.node(broker).shards().getFirst().owner(nodes.image().topic(TOPIC).id(), 0);
    PartitionLog log = poll(broker, Partition::log);
    var all = new ByteArrayOutputStream();
    for (long[] next = {log.startOffset()}; next[0] < log.endOffset(); ) {
      List<ByteBuffer> loaded =
          ask(
              broker,
              (_, answer) ->
                  log.read(
                      next[0],
                      1 << 20,
                      Long.MAX_VALUE,
                      true,
                      result -> {
                        var batches = (ReadResult.Batches) result;
                        next[0] = batches.nextOffset();
                        shard
                            .logs()
                            .load(
                                log.id(),
                                batches.payload(),
                                Outcome.of(answer::accept, Assertions::fail));
                      }));
      nodes.await("a read", () -> !loaded.isEmpty());
      all.writeBytes(
          ByteBuffer.allocate(loaded.getFirst().remaining()).put(loaded.getFirst()).array());
    }
    return all.toByteArray();
  }

  /// A produce request under way.
  public record Sent(Caller caller, int id) {
    public boolean isAnswered() {
      return caller.hasFrame();
    }

    public ProduceResponse.PartitionProduceResponse answer() {
      return OneNode.only((ProduceResponse) caller.await(ApiKey.PRODUCE, 9, id));
    }

    public ErrorCode error() {
      return ErrorCode.of(answer().errorCode());
    }
  }
}
