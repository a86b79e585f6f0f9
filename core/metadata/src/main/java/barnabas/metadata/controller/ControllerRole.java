package barnabas.metadata.controller;

import barnabas.link.Links;
import barnabas.metadata.command.BeginCluster;
import barnabas.metadata.command.ChangeBrokerState;
import barnabas.metadata.command.Command;
import barnabas.metadata.command.ControllerRequest;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.Drained;
import barnabas.metadata.command.Handover;
import barnabas.metadata.command.QuorumRequest;
import barnabas.metadata.command.RegisterBroker;
import barnabas.metadata.command.SettlePartitions;
import barnabas.metadata.command.UpdateFeatures;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImageFollower;
import barnabas.metadata.image.Requester;
import barnabas.quorum.Consensus;
import barnabas.quorum.QuorumStatus;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the active controller's background work: it bootstraps the cluster, monitors brokers,
/// restores preferred leaders, and holds requests until the [Controller] is ready. Owned by the
/// quorum's loop.
public final class ControllerRole {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerRole.class);

  /// For this long after a broker has joined a small cluster, new topics wait for the next one.
  private static final long GATHERING_NANOS = 5_000_000_000L;

  /// A request with less time left is not delayed.
  private static final int HELD_TIMEOUT_MS_MIN = 500;

  private final Links links;
  private final Consensus consensus;
  private final ImageFollower committed;
  private final Controller controller;
  private final Configs configs;
  private final Requester self;
  private final NodeLevels levels;
  private final DrainRequests drains;
  private @Nullable BrokerSessions sessions;
  private @Nullable DepartingLeaders departures;
  private @Nullable PreferredLeaders leaders;
  private @Nullable Long joinedNanos;
  private String warned = "";

  public ControllerRole(
      Links links,
      Consensus consensus,
      ImageFollower committed,
      Controller controller,
      Configs configs,
      LocalLeaders localLeaders) {
    this.drains = new DrainRequests(links.loop(), links.nodeId(), committed, localLeaders);
    this.links = links;
    this.consensus = consensus;
    this.committed = committed;
    this.controller = controller;
    this.configs = configs;
    this.self = Requester.of(configs);
    this.levels = new NodeLevels(links, consensus, self);
  }

  /// This node, as the source of requests.
  public Requester self() {
    return self;
  }

  public boolean isActive() {
    return controller.isActive();
  }

  public long term() {
    return consensus.leadership().term();
  }

  /// @param predecessor the last controller, or -1
  public void takeOffice(int predecessor) {
    controller.activate();
    if (begin(false) && levels.risesUnasked(controller.newest())) {
      proposeBeginning();
    }
    if (controller.isActive() && !isAlone()) {
      sessions().expectOutage();
      watch(predecessor);
      submit(new SettlePartitions(), () -> {});
    }
  }

  public void leaveOffice() {
    rest();
    controller.deactivate();
  }

  /// Whether this is the active controller and has no other broker to watch, nor its own to
  /// unfence.
  public boolean isAlone() {
    ClusterImage image = committed.image();
    return controller.isActive()
        && !image.hasBrokerBesides(self.nodeId())
        && (image.brokers().isEmpty() || image.isActive(self.nodeId()));
  }

  public void brokersChanged(ClusterDelta delta) {
    if (!delta.before().clusterId().isEmpty()
        && delta.after().brokers().size() > delta.before().brokers().size()) {
      joinedNanos = links.loop().nanos();
    }
    if (sessions != null) {
      sessions.update();
    }
    if (controller.isActive() && !isAlone()) {
      watch(Consensus.Leadership.NOBODY);
    } else {
      rest();
    }
  }

  public void partitionsChanged(ClusterDelta delta) {
    if (leaders != null) {
      leaders.changed(delta);
    }
    if (departures != null) {
      departures.changed(delta);
    }
  }

  private void watch(int predecessor) {
    if (leaders == null
        && Boolean.parseBoolean(configs.broker(committed.image(), PreferredLeaders.KEY))) {
      leaders = new PreferredLeaders(links.loop(), committed, configs, this::submit);
      leaders.start();
    }
    if (departures == null) {
      departures = new DepartingLeaders(links.loop(), committed, this::submit);
    }
    sessions().watch(predecessor);
  }

  private void rest() {
    drains.forgetBrokers();
    if (sessions != null) {
      sessions.rest();
    }
    if (leaders != null) {
      leaders.stop();
      leaders = null;
    }
    if (departures != null) {
      departures.stop();
      departures = null;
    }
  }

  /// Made when first needed, which on a node on its own is never.
  public BrokerSessions sessions() {
    if (sessions == null) {
      sessions = new BrokerSessions(links, committed, configs, drains, this::submit);
      sessions.update();
    }
    return sessions;
  }

  /// Handles a request of this node or another. The reply may come before this returns.
  ///
  /// @param timeoutMs the time for which the requester will keep retrying
  public <A> void handle(
      ControllerRequest<A> request, Requester requester, int timeoutMs, Reply<A> reply) {
    if (!controller.isActive()) {
      reply.failed("node " + self.nodeId() + " is not the active controller", false);
    } else if (!begin(
        requester.nodeId() != self.nodeId() || request instanceof ChangeBrokerState)) {
      reply.failed("the controller can't write its log", false);
    } else if (request instanceof Command<A> command) {
      admit(command, requester, timeoutMs, reply);
    } else {
      ((QuorumRequest<A>) request).ask(consensus, answer -> reply.answered(answer, 0));
    }
  }

  private <A> void admit(Command<A> command, Requester requester, int timeoutMs, Reply<A> reply) {
    Verdict refusal =
        command instanceof UpdateFeatures update
            ? levels.check(update, controller.newest())
            : Verdict.NONE;
    if (refusal.refused()) {
      reply.answered(command.refused(refusal), 0);
    } else if (RegisterBroker.in(command) instanceof RegisterBroker registration
        && sessions != null) {
      switch (sessions.claim(registration)) {
        case FREE -> controller.submit(command, requester, reply);
        case OPEN -> reply.failed("an earlier process of a broker may still be running", false);
        case TAKEN ->
            reply.answered(command.refused(Verdict.duplicateBroker(requester.nodeId())), 0);
      }
    } else if (command instanceof CreateTopics
        && timeoutMs > HELD_TIMEOUT_MS_MIN
        && awaitsBrokers()) {
      reply.failed("the controller is waiting for more brokers to register", false);
    } else if (command.changesLeadersByPlan()) {
      drainAndSubmit(command, requester, reply);
    } else {
      controller.submit(command, requester, reply);
    }
  }

  private <A> void drainAndSubmit(Command<A> command, Requester requester, Reply<A> reply) {
    long term = term();
    controller.preview(
        command,
        requester,
        new Reply<>() {
          @Override
          public void answered(List<Handover> handovers, long index) {
            drains.drain(handovers, this::submit);
          }

          @Override
          public void failed(String reason, boolean inDoubt) {
            reply.failed(reason, false);
          }

          private void submit(Drained drained) {
            if (term == term()) {
              controller.submit(command, requester, drained, reply);
            } else {
              failed("the controller changed", false);
            }
          }
        });
  }

  /// A topic created between a cluster's first registrations would have too few replicas forever.
  /// An unregistered node may also be a controller without a broker, so the wait is bounded.
  private boolean awaitsBrokers() {
    Map<Integer, Broker> brokers = controller.newest().brokers();
    if (brokers.size() >= Configs.DEFAULT_REPLICAS
        || joinedNanos == null
        || links.loop().nanos() - joinedNanos > GATHERING_NANOS) {
      return false;
    }
    QuorumStatus quorum = consensus.status();
    return Stream.concat(quorum.voters().stream(), quorum.observers().stream())
        .anyMatch(node -> !brokers.containsKey(node.nodeId()));
  }

  /// Proposes the commands that must precede all others, and returns whether they are pending or
  /// done.
  private boolean begin(boolean severalNodes) {
    if (!hasBegun(severalNodes)) {
      proposeBeginning();
    }
    return hasBegun(severalNodes);
  }

  private void proposeBeginning() {
    controller.submit(
        new BeginCluster(consensus.identity().clusterId()),
        levels.common(),
        new OwnReply(() -> {}));
  }

  private boolean hasBegun(boolean severalNodes) {
    ClusterImage image = controller.newest();
    return !image.clusterId().isEmpty()
        && (!severalNodes || Features.level(image, Features.BARNABAS_VERSION) > 0);
  }

  /// The controller's own commands are never forwarded: its successor has its own view.
  private void submit(Command<Verdict> command, Runnable done) {
    handle(command, self, 0, new OwnReply(done));
  }

  /// Completes one of the controller's own commands. These are retried, so a failure is logged
  /// once.
  private final class OwnReply implements Reply<Verdict> {
    private final Runnable done;

    OwnReply(Runnable done) {
      this.done = done;
    }

    @Override
    public void answered(Verdict verdict, long index) {
      String message = Objects.requireNonNullElse(verdict.message(), "");
      if (verdict.refused()
          && verdict.code() != ErrorCode.STALE_BROKER_EPOCH
          && !message.equals(warned)) {
        LOG.warn("the controller can't record a change: {}", message);
      }
      warned = message;
      done.run();
    }

    @Override
    public void failed(String reason, boolean inDoubt) {
      LOG.debug("the controller can't record a change: {}", reason);
      done.run();
    }
  }
}
