package barnabas.broker;

import barnabas.broker.session.ListenerContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.Broker;
import barnabas.world.Countdown;
import java.util.List;

/// The shutdown sequence of a node: it transfers the leadership of its partitions and of the
/// quorum, stops accepting connections, lets requests finish, syncs its logs, and leaves the
/// quorum. Owned by the quorum's loop.
record NodeStop(
    NodeContext node,
    NodeServices services,
    NodeListeners listeners,
    NodeLogs nodeLogs,
    Runnable stopped) {
  /// Without a quorum nothing can be handed over, as when all nodes stop together.
  private static final int HAND_OVER_MS_MAX = 3_000;

  /// For this long after the hand-over, the node still redirects clients to the new leaders. A
  /// client that is disconnected instead retries this node, with backoff, until its next Metadata
  /// response.
  private static final long REDIRECT_MS = 200;

  private static final long DRAIN_CHECK_MS = 5;
  private static final long DRAIN_NANOS_MAX = 1_000_000_000L;

  void begin(NodeStart start, boolean handOver) {
    start.abandon();
    if (!start.isAdmitted()) {
      // No clean-shutdown marker is written: the controller has not yet learned of an earlier
      // crash.
      listeners.close();
      leave();
    } else if (handOver) {
      int timeoutMs = HAND_OVER_MS_MAX + node.image().changeOfAllMs(node.id());
      node.metadata().shutDown(timeoutMs, () -> node.quorum().resign(this::redirect));
    } else {
      drain();
    }
  }

  private void redirect() {
    Broker own = node.image().brokers().get(node.id());
    if (own != null && own.state() == Broker.State.STOPPED) {
      node.ports().quorumLoop().after(REDIRECT_MS, this::drain);
    } else {
      drain();
    }
  }

  private void drain() {
    listeners.close();
    if (node.image().hasBrokerBesides(node.id())) {
      // A slow or hung disk must not keep the leaderships of a broker that serves no more.
      node.metadata().endHeartbeats();
    }
    node.shards().getFirst().loop().post(services.watches()::stop);
    Countdown all = new Countdown(node.shards().size(), () -> nodeLogs.stop(this::leave));
    for (Shard shard : node.shards()) {
      shard.loop().post(() -> drain(shard, shard.loop().nanos(), all));
    }
  }

  /// Waits a limited time for a loop's requests to finish.
  private void drain(Shard shard, long sinceNanos, Countdown all) {
    List<ListenerContext> listenerContexts = services.listenerContexts(shard);
    boolean late = shard.loop().nanos() - sinceNanos > DRAIN_NANOS_MAX;
    if (!late && !listenerContexts.stream().allMatch(each -> each.sessions().isQuiet())) {
      shard.loop().after(DRAIN_CHECK_MS, () -> drain(shard, sinceNanos, all));
      return;
    }
    listenerContexts.forEach(each -> each.sessions().stop("the broker is stopping"));
    services.stopReplication(shard);
    shard.partitions().stop();
    shard.links().close();
    node.ports().quorumLoop().post(all::arrived);
  }

  private void leave() {
    node.metadata().stop();
    listeners.closeController();
    node.quorum()
        .close(
            () -> {
              node.links().close();
              stopped.run();
            });
  }
}
