package barnabas.metadata;

import barnabas.link.Links;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.Handover;
import barnabas.metadata.command.RegisterBroker;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.controller.LocalLeaders;
import barnabas.metadata.image.Broker.Endpoint;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.ClusterListener;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.PartitionId;
import barnabas.quorum.Consensus;
import barnabas.quorum.Discovery;
import barnabas.quorum.Identity;
import barnabas.quorum.NodeFailure;
import barnabas.quorum.Quorum;
import barnabas.quorum.QuorumSettings;
import barnabas.sim.ports.SimLoop;
import barnabas.sim.ports.SimNode;
import barnabas.wire.Uuid;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The metadata of one simulated node, with the events that its listener received.
public final class MetadataNode implements ClusterListener, LocalLeaders {
  public static final ConfigCatalogue CATALOGUE = ConfigCatalogue.load();

  public final SimLoop loop;
  public final Configs configs;
  public final Links links;
  public final Quorum voter;
  public final Metadata metadata;
  public final List<ClusterDelta> deltas = new ArrayList<>();
  public final List<String> failures = new ArrayList<>();

  public MetadataNode(SimNode node, QuorumSettings settings, SortedMap<String, String> fixed) {
    this(node, settings, fixed, 1, Discovery.ALONE);
  }

  MetadataNode(
      SimNode node,
      QuorumSettings settings,
      SortedMap<String, String> fixed,
      int id,
      Discovery discovery) {
    loop = node.loop("quorum");
    configs = new Configs(CATALOGUE, id, fixed);
    links = new Links(loop, node.network(), id);
    voter =
        new Quorum(
            links,
            node.disk("data"),
            node.randomness(),
            settings,
            new Identity.Wanted("cluster", id),
            discovery);
    metadata = new Metadata(links, voter, configs, this::drawAtACost, node.work(), this, this);
    if (discovery.mayVote() && !discovery.equals(Discovery.ALONE)) {
      loop.post(
          () ->
              voter.advertise(
                  "CONTROLLER", new Network.Address(node.name(), MetadataCluster.CONTROLLER_PORT)));
    }
    loop.post(metadata::start);
  }

  public MetadataNode(SimNode node) {
    this(node, QuorumSettings.DEFAULT, new TreeMap<>());
  }

  /// A decision draws numbers for each topic, so this stands for its CPU time on a starved node.
  private long drawAtACost() {
    if (loop.current()) {
      loop.charge(1);
    }
    return loop.node().randomness().nextLong();
  }

  /// Hands a command in; the list gets its answer.
  public <A> List<A> submit(Command<A> command) {
    List<A> answers = new ArrayList<>();
    loop.post(() -> metadata.submit(command, 60_000, answers::add));
    return answers;
  }

  /// Writes an entry past the controller, as another release would have.
  public void propose(ByteBuffer entry) {
    var proposal =
        new Consensus.Proposal() {
          @Override
          public void committed(long index) {}

          @Override
          public void refused(Consensus.Rejection refusal) {
            throw new AssertionError(refusal);
          }
        };
    loop.post(() -> voter.propose(entry, proposal));
  }

  /// A new process of a broker that has lost nothing.
  public static RegisterBroker broker(ClusterImage image, int id, boolean cleanStart) {
    return broker(image, id, cleanStart, List.of(), List.of());
  }

  public static RegisterBroker broker(
      ClusterImage image,
      int id,
      boolean cleanStart,
      List<PartitionId> absent,
      List<PartitionId> lost) {
    return new RegisterBroker(
        id,
        new Uuid(id, epoch(image, id)),
        List.of(new Endpoint("PLAINTEXT", "host" + id, 9092, (short) 0)),
        null,
        List.of(),
        List.of(),
        cleanStart,
        epoch(image, id),
        List.of(),
        absent,
        lost,
        null);
  }

  public static long epoch(ClusterImage image, int id) {
    return image.brokers().containsKey(id) ? image.brokers().get(id).epoch() : -1;
  }

  public static CreateTopics.Wanted topic(
      String name, int partitions, int factor, String... configs) {
    List<CreateTopics.Config> set = new ArrayList<>();
    for (int i = 0; i < configs.length; i += 2) {
      set.add(new CreateTopics.Config(configs[i], configs[i + 1]));
    }
    return new CreateTopics.Wanted(name, partitions, factor, new TreeMap<>(), set);
  }

  public ClusterImage image() {
    return metadata.image();
  }

  @Override
  public void changed(ClusterDelta delta) {
    deltas.add(delta);
  }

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
    failures.add(reason.getMessage());
  }
}
