package barnabas.metadata;

import barnabas.link.Links;
import barnabas.link.Service;
import barnabas.metadata.command.ControllerRequest;
import barnabas.metadata.command.QuorumRequest;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.controller.Controller;
import barnabas.metadata.controller.ControllerRole;
import barnabas.metadata.controller.HeartbeatSender;
import barnabas.metadata.controller.LocalLeaders;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.ClusterListener;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImageFollower;
import barnabas.metadata.image.Offload;
import barnabas.quorum.Consensus;
import barnabas.quorum.Consensus.Leadership;
import barnabas.quorum.NodeFailure;
import barnabas.quorum.QuorumStatus;
import barnabas.world.Randomness;
import barnabas.world.Work;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node's access to the cluster's metadata: it holds the committed image, and sends commands to
/// the active controller, which may be this node. Owned by the quorum's loop; all methods are
/// called there and all callbacks run there, possibly before the call returns.
public final class Metadata {
  private static final Logger LOG = LoggerFactory.getLogger(Metadata.class);
  private static final int READ_TIMEOUT_MS = 60_000;
  private static final long READ_PAUSE_MS = 100;

  private final Links links;
  private final Consensus consensus;
  private final Configs configs;
  private final ClusterListener listener;
  private final LocalLeaders leaders;
  private final ImageFollower follower;
  private final ControllerRole role;
  private final PendingRequests requests;
  private Leadership leadership = new Leadership(-1, Leadership.NOBODY);
  private int lastControllerId = Leadership.NOBODY;
  private @Nullable Registration registration;
  private @Nullable HeartbeatSender heartbeats;
  private boolean stopped;
  private boolean caughtUp;

  /// Begins nothing yet; [#start] does.
  ///
  /// @param links those of the quorum's loop
  /// @param configs this node's configuration and the catalogue
  public Metadata(
      Links links,
      Consensus consensus,
      Configs configs,
      Randomness randomness,
      Work work,
      LocalLeaders leaders,
      ClusterListener listener) {
    this.links = links;
    this.consensus = consensus;
    this.configs = configs;
    this.listener = listener;
    this.leaders = leaders;
    Offload offload = new Offload(links.loop(), work, this::hasPeers);
    follower =
        new ImageFollower(
            configs.catalogue(), offload, this::changed, why -> fail(NodeFailure.fault(why)));
    Controller controller =
        new Controller(consensus, follower, configs, randomness, offload, listener);
    role = new ControllerRole(links, consensus, follower, controller, configs, leaders);
    requests = new PendingRequests(links, consensus, role, follower);
    links.announceLevel(Features.highestLevel(role.self().features()));
    var forwarded = new ForwardedRequests(role);
    links.serve(Service.COMMANDS, () -> forwarded);
    links.serve(Service.HEARTBEATS, () -> role.sessions());
  }

  /// Reads the log and begins to lead or follow.
  public void start() {
    consensus.start(new ConsensusListener());
  }

  /// Stops heartbeats, requests and the controller. The consensus is closed by its owner.
  public void stop() {
    stopped = true;
    stopHeartbeats();
    requests.stop();
    role.leaveOffice();
  }

  /// The committed image, as far as this node has it.
  public ClusterImage image() {
    return follower.image();
  }

  /// The last entry of the log that changed the image.
  public long index() {
    return follower.index();
  }

  /// The active controller, or -1 if none is known.
  public int controllerId() {
    return leadership.leaderId();
  }

  /// Hands a request to the active controller, and waits for one if there is none.
  ///
  /// @param answer called once, when this node's image has the change. After `REQUEST_TIMED_OUT` or
  ///   `NOT_CONTROLLER` the change may still happen
  public <A> void submit(ControllerRequest<A> request, int timeoutMs, Consumer<? super A> answer) {
    requests.submit(request, timeoutMs, answer);
  }

  /// Whether a request of this node to the controller is still unanswered.
  public boolean hasPendingRequests() {
    return !requests.isEmpty();
  }

  /// Whether the image has been [#upToDate] since the node started. Before that it may be of any
  /// age.
  public boolean hasCaughtUp() {
    return caughtUp;
  }

  /// Runs a task once the image has a cluster id and everything that is committed by now, however
  /// long that takes; never if the node stops first.
  public void upToDate(Runnable then) {
    submit(
        new ReadIndex(),
        READ_TIMEOUT_MS,
        verdict -> {
          if (!verdict.refused()) {
            caughtUp = true;
            then.run();
          } else if (!stopped) {
            links.loop().after(READ_PAUSE_MS, () -> upToDate(then));
          }
        });
  }

  /// See [Consensus#bootstrapFaults].
  public List<String> bootstrapFaults() {
    return consensus.bootstrapFaults();
  }

  /// The quorum as its leader sees it; if that does not answer, as this node does, with leader -1.
  public void quorum(int timeoutMs, Consumer<QuorumStatus> answer) {
    requests.submit(
        new QuorumRequest.Describe(),
        timeoutMs,
        status -> answer.accept(status.leaderId() == Leadership.NOBODY ? ownView() : status));
  }

  /// Keeps this node's broker registered, from the answer to its `RegisterBroker` on. The node
  /// fails if it is unregistered, or another process takes its id.
  ///
  /// @param healthy called for each heartbeat; while it returns false, the broker is fenced
  public void beginHeartbeats(long brokerEpoch, BooleanSupplier healthy) {
    registration = new Registration(brokerEpoch, healthy);
    keepRegistered();
  }

  /// Lets the controller fence this node's broker, as if its process had ended.
  public void endHeartbeats() {
    registration = null;
    stopHeartbeats();
  }

  /// Makes this node's broker drain its leaders, give up leadership and leave its ISRs.
  ///
  /// @param done runs once this node's image shows that, or it can't be done in time; at once if
  ///   there is no other active broker
  public void shutDown(int timeoutMs, Runnable done) {
    if (registration == null
        || stopped
        || !hasSuccessor()
        || !Boolean.parseBoolean(configs.broker(image(), "controlled.shutdown.enable"))) {
      done.run();
    } else {
      long brokerEpoch = registration.brokerEpoch();
      leaders.drainForShutdown(
          () ->
              new ControlledShutdown(links.loop(), this, done)
                  .begin(links.nodeId(), brokerEpoch, timeoutMs));
    }
  }

  private boolean hasPeers() {
    return consensus.membership().voters().size() > 1 || image().hasBrokerBesides(links.nodeId());
  }

  private boolean hasSuccessor() {
    return image().brokers().values().stream()
        .anyMatch(broker -> broker.id() != links.nodeId() && !broker.fenced());
  }

  private QuorumStatus ownView() {
    QuorumStatus own = consensus.status();
    return new QuorumStatus(
        Leadership.NOBODY, own.term(), own.commitIndex(), own.voters(), own.observers());
  }

  /// A process that has lost its id must not act on what is meant for its successor.
  private void changed(ClusterDelta delta) {
    requireLevel(Features.level(delta.after(), Features.BARNABAS_VERSION));
    if (!stopped && !delta.changedBrokers().isEmpty()) {
      role.brokersChanged(delta);
      keepRegistered();
    }
    if (!stopped) {
      listener.changed(delta);
      role.partitionsChanged(delta);
      requests.imageChanged();
    }
  }

  /// No node takes part in a cluster whose level it does not know, neither this one nor a peer.
  private void requireLevel(short level) {
    if (level > Features.highestLevel(role.self().features())) {
      fail(NodeFailure.fault(Features.tooOld("this release", level)));
    }
    links.requireLevel(level);
  }

  private void keepRegistered() {
    if (registration == null || stopped) {
      return;
    }
    int id = links.nodeId();
    if (!image().isRegistered(id, registration.brokerEpoch())) {
      fail(
          image().brokers().containsKey(id)
              ? NodeFailure.fault("another process has registered as broker " + id)
              : new NodeFailure(
                  NodeFailure.Kind.UNREGISTERED, "broker " + id + " was unregistered"));
    } else if (role.isAlone()) {
      stopHeartbeats();
    } else if (heartbeats == null) {
      heartbeats =
          new HeartbeatSender(
              links,
              consensus,
              role,
              follower,
              leaders,
              HeartbeatSender.intervalMs(configs),
              registration.brokerEpoch(),
              registration.healthy());
      heartbeats.controllerChanged();
    }
  }

  private void stopHeartbeats() {
    if (heartbeats != null) {
      heartbeats.stop();
      heartbeats = null;
    }
  }

  private void follow(Leadership next) {
    if (next.term() != leadership.term() || next.leaderId() != leadership.leaderId()) {
      leadership = next;
      role.leaveOffice();
      follower.publish();
      if (next.leaderId() != Leadership.NOBODY) {
        LOG.info("node {} is the active controller in term {}", next.leaderId(), next.term());
        if (next.leads(links.nodeId()) && !stopped) {
          role.takeOffice(lastControllerId);
        }
        lastControllerId = next.leaderId();
      }
    }
    if (heartbeats != null) {
      heartbeats.controllerChanged();
    }
    keepRegistered();
    requests.controllerChanged();
  }

  /// The listener receives the cause before the errors that follow from it.
  private void fail(NodeFailure reason) {
    if (!stopped) {
      stopped = true;
      listener.failed(reason);
      stop();
    }
  }

  /// The registration of this node's broker.
  private record Registration(long brokerEpoch, BooleanSupplier healthy) {}

  /// The callbacks of the consensus.
  private final class ConsensusListener implements Consensus.Listener {
    @Override
    public void restored(long index, List<ByteBuffer> pieces, Runnable applied) {
      follower.restore(index, pieces, applied);
    }

    @Override
    public void committed(Consensus.Entry entry, Runnable applied) {
      follower.apply(entry, applied);
    }

    @Override
    public void leadership(Leadership next) {
      if (!stopped) {
        follow(next);
      }
    }

    @Override
    public Consensus.Snapshot snapshot() {
      return follower.snapshot();
    }

    @Override
    public void failed(NodeFailure reason) {
      fail(reason);
    }
  }
}
