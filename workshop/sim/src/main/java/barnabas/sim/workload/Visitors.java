package barnabas.sim.workload;

import barnabas.auth.ClientMechanism;
import barnabas.link.Connector;
import barnabas.link.Dialling;
import barnabas.link.Link;
import barnabas.link.LinkHandler;
import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.link.Service;
import barnabas.sim.check.Violation;
import barnabas.sim.cluster.BrokerMachine;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimRandomness;
import barnabas.sim.scenario.Director;
import barnabas.sim.scenario.Outfit;
import barnabas.sim.scenario.Secured;
import barnabas.sim.scenario.Sometimes;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tests a secured cluster throughout a scenario while its ACLs change. It connects as the guest
/// user and as an unauthenticated client, and has both impersonate a node. Owned by the run.
public final class Visitors {
  private static final long ROUND_MS_MAX = 3_000;

  private final Stage stage;
  private final SimRandomness chance;
  private final SimNode machine;
  private final Grants grants;

  public Visitors(Stage stage) {
    this.stage = stage;
    this.chance = stage.world().chance();
    this.machine = stage.world().node("visitors");
    this.grants = new Grants(stage);
  }

  /// Each round is a process of its own, which may end in the middle of a login.
  public void come() {
    machine.kill();
    machine.loop("l").post(this::visit);
    grants.change(anyNode());
    new Director(stage.world()).later(1 + chance.upTo(ROUND_MS_MAX), this::come);
  }

  private void visit() {
    new Visit(machine, anyNode(), grants, Secured.GUEST).begin();
    new Visit(machine, anyNode(), grants, chance.chance(50) ? Secured.FALSE_GUEST : null).begin();
    poseAsNode(Secured.GUEST);
    poseAsNode(chance.chance(50) ? Secured.FALSE_NODE : null);
  }

  /// Knows everything that a node knows, but for its password.
  private void poseAsNode(@Nullable ClientMechanism login) {
    Links links = new Links(machine.loop("l"), machine.network(), anyNode().id());
    links.join(stage.cluster().insight().image().clusterId());
    links.announceLevel(Short.MAX_VALUE);
    var dialling = Map.of("", new Dialling(null, login, () -> null));
    links.secure(new Connector(dialling, "", machine.work(), machine.randomness()));
    boolean votes = chance.chance(50);
    int port = votes ? Outfit.CONTROLLER_PORT : Outfit.INTER_BROKER_PORT;
    links.dial(
        new Peer(Peer.ANY, new Network.Address(anyNode().machine().name(), port)),
        votes ? Service.QUORUM : Service.REPLICATION,
        new Impostor());
  }

  private BrokerMachine anyNode() {
    List<BrokerMachine> nodes = stage.cluster().brokers();
    return nodes.get(chance.nextInt(nodes.size()));
  }

  private final class Impostor implements LinkHandler {
    private static final String PROMISE = "only nodes make links";

    @Override
    public void opened(Link link) {
      throw new Violation(PROMISE, "node " + link.peerId() + " accepts a link from a non-node");
    }

    @Override
    public void received(Link link, ByteBuffer message) {
      throw new Violation(PROMISE, "node " + link.peerId() + " sends a message to a non-node");
    }

    @Override
    public void closed(Link link, String reason) {
      if (reason.contains("may not act as a node")) {
        stage.world().count(Sometimes.USER_IS_NO_NODE.words());
      }
    }
  }
}
