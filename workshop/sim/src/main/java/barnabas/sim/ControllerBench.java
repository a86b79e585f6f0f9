package barnabas.sim;

import barnabas.link.Links;
import barnabas.metadata.Metadata;
import barnabas.metadata.command.ChangeBrokerState;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.Handover;
import barnabas.metadata.command.RegisterBroker;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.controller.LocalLeaders;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterListener;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.ImageFollower;
import barnabas.metadata.image.Offload;
import barnabas.quorum.Discovery;
import barnabas.quorum.Identity;
import barnabas.quorum.NodeFailure;
import barnabas.quorum.Quorum;
import barnabas.quorum.QuorumSettings;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.Uuid;
import barnabas.world.Invariant;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Measures the real controller and its log on a simulated disk, with many partitions on brokers
/// that exist only as registrations. Owned by the calling thread.
final class ControllerBench implements ClusterListener, LocalLeaders {
  private static final int BROKERS = 100;
  private static final int REPLICAS = 3;
  private static final int TOPIC_PARTITIONS = 1_000;
  private static final int FAIL_OVERS = 5;
  private static final int TIMEOUT_MS = 60_000;
  private static final long IDLE_NANOS = 200_000_000;
  private static final double IDLE_CPU_SECONDS = 0.02;

  private final SimWorld world = new SimWorld(1, SimTuning.CALM);
  private final SimNode node = world.node("controller");
  private final SimLoop loop = node.loop("quorum");
  private final ConfigCatalogue catalogue = ConfigCatalogue.load();
  private final PrintStream out;
  private final Metadata metadata;

  ControllerBench(PrintStream out) {
    this.out = out;
    // The brokers send no heartbeats.
    var settings =
        new TreeMap<>(
            Map.of(
                "broker.session.timeout.ms",
                "86400000",
                "max.partitions",
                "100000000",
                "max.broker.partitions",
                "100000000"));
    var links = new Links(loop, node.network(), 0);
    var quorum =
        new Quorum(
            links,
            node.disk("data"),
            node.randomness(),
            QuorumSettings.DEFAULT,
            new Identity.Wanted("cluster", 0),
            Discovery.ALONE);
    var configs = new Configs(catalogue, 0, settings);
    metadata = new Metadata(links, quorum, configs, node.randomness(), node.work(), this, this);
    loop.post(metadata::start);
  }

  void run(int partitions) {
    out.printf(
        "JVM options, by default those of a broker with 16 GiB of memory: %s%n",
        String.join(" ", ManagementFactory.getRuntimeMXBean().getInputArguments()));
    for (int id = 1; id <= BROKERS; id++) {
      submit(registration(id));
    }
    double seconds = cpuSeconds(() -> create(partitions));
    out.printf(
        "%d partitions of %d replicas on %d brokers, created in %.2f s of CPU%n",
        metadata.image().partitionCount(), REPLICAS, BROKERS, seconds);
    Collection<Integer> replicas = metadata.image().replicas().counts().values();
    out.printf(
        "%d to %d replicas on a broker%n", Collections.min(replicas), Collections.max(replicas));
    for (int id = 1; id <= FAIL_OVERS; id++) {
      failOver(id);
    }
    restore();
  }

  private void create(int partitions) {
    for (int topic = 0; topic < Math.ceilDiv(partitions, TOPIC_PARTITIONS); topic++) {
      var wanted =
          new CreateTopics.Wanted(
              "topic-" + topic, TOPIC_PARTITIONS, REPLICAS, new TreeMap<>(), List.of());
      CreateTopics.Made made = submit(new CreateTopics(List.of(wanted), false)).topics().getFirst();
      Invariant.check(!made.refusal().refused(), "the topic must be created", made.refusal());
    }
  }

  private void failOver(int id) {
    long epoch = Objects.requireNonNull(metadata.image().brokers().get(id)).epoch();
    int led = metadata.image().leaders().of(id);
    awaitIdle();
    long ownNanos = -ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    double seconds =
        cpuSeconds(() -> submit(new ChangeBrokerState(id, epoch, Broker.State.FENCED, "measured")));
    ownNanos += ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    Invariant.equal(metadata.image().leaders().of(id), 0, "a fenced broker must lead nothing", id);
    out.printf(
        "fail-over of broker %d with %d replicas and %d leaders: %.2f s of CPU, %.2f s without the compilers and the garbage collector%n",
        id, metadata.image().replicas().of(id), led, seconds, ownNanos / 1e9);
  }

  private void restore(ImageFollower follower, List<ByteBuffer> pieces) {
    boolean[] applied = {false};
    loop.post(() -> follower.restore(metadata.index(), pieces, () -> applied[0] = true));
    Invariant.check(
        world.runUntil(() -> applied[0], TIMEOUT_MS), "a snapshot must be read", pieces.size());
  }

  /// Another node's image, from a snapshot.
  private void restore() {
    List<ByteBuffer> pieces = new ArrayList<>();
    double encoding =
        cpuSeconds(
            () -> EventCodec.pieces(metadata.image(), metadata.index()).forEach(pieces::add));
    var follower =
        new ImageFollower(
            catalogue,
            new Offload(loop, node.work(), () -> false),
            _ -> {},
            reason -> failed(NodeFailure.fault(reason)));
    long bytes = pieces.stream().mapToLong(ByteBuffer::remaining).sum();
    long heapBefore = liveHeapBytes();
    double decoding = cpuSeconds(() -> restore(follower, pieces));
    long imageBytes = liveHeapBytes() - heapBefore;
    Invariant.check(
        follower.image().equals(metadata.image()), "the images must be equal", pieces.size());
    out.printf(
        "snapshot of %d MiB: written in %.2f s of CPU, read in %.2f s; its image has %d bytes of heap per partition%n",
        bytes >> 20, encoding, decoding, imageBytes / follower.image().partitionCount());
  }

  private <A> A submit(Command<A> command) {
    List<A> answers = new ArrayList<>();
    loop.post(() -> metadata.submit(command, TIMEOUT_MS, answers::add));
    Invariant.check(
        world.runUntil(() -> !answers.isEmpty(), TIMEOUT_MS),
        "the controller must answer",
        command);
    return answers.getFirst();
  }

  private static RegisterBroker registration(int id) {
    return new RegisterBroker(
        id,
        new Uuid(id, 1),
        List.of(new Broker.Endpoint("PLAINTEXT", "broker-" + id, 9092, (short) 0)),
        "rack-" + id % REPLICAS,
        List.of(),
        List.of(),
        true,
        -1,
        List.of(),
        List.of(),
        List.of(),
        null);
  }

  /// Lets the compilers and the garbage collector finish the work of earlier steps.
  private static void awaitIdle() {
    double seconds;
    do {
      seconds = cpuSeconds(() -> LockSupport.parkNanos(IDLE_NANOS));
    } while (seconds > IDLE_CPU_SECONDS);
  }

  /// Of the whole process, with its garbage collector and compilers.
  private static double cpuSeconds(Runnable task) {
    long before = cpuNanos();
    task.run();
    return (cpuNanos() - before) / 1e9;
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private static long liveHeapBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  @Override
  public void changed(ClusterDelta delta) {}

  @Override
  public void drain(List<Handover> handovers, Consumer<List<Handover>> drained) {
    drained.accept(handovers);
  }

  @Override
  public void drainForShutdown(Runnable done) {
    done.run();
  }

  @Override
  public void bug(RuntimeException bug) {
    throw bug;
  }

  @Override
  public void failed(NodeFailure reason) {
    throw new IllegalStateException(reason);
  }
}
