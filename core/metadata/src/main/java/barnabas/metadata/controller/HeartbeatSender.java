package barnabas.metadata.controller;

import barnabas.link.Dialer;
import barnabas.link.Link;
import barnabas.link.LinkHandler;
import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.link.Service;
import barnabas.metadata.command.Handover;
import barnabas.metadata.command.RegisterBroker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.ImageFollower;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.schema.DrainRequest;
import barnabas.metadata.schema.DrainResponse;
import barnabas.metadata.schema.Heartbeat;
import barnabas.metadata.schema.HeartbeatEcho;
import barnabas.metadata.schema.Liveness;
import barnabas.quorum.Consensus;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.world.Loop;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Sends this broker's heartbeats to the active controller. Owned by the quorum's loop, so that
/// heartbeats never wait for a client or a disk.
public final class HeartbeatSender implements LinkHandler {

  /// The controller is asked for an echo after this many heartbeats without one.
  private static final int ECHO_AFTER_BEATS = 4;

  /// After this many heartbeats the link is reconnected: TCP would be slow to notice that the path
  /// works again.
  private static final int REDIAL_AFTER_BEATS = 12;

  /// The count and interval of a drain's checks for the image that the controller had.
  private static final int IMAGE_POLLS_MAX = 20;

  private static final long IMAGE_POLL_MS = 10;

  private final Links links;
  private final Consensus consensus;
  private final ControllerRole local;
  private final ImageFollower follower;
  private final LocalLeaders leaders;
  private final long intervalMs;
  private final long brokerEpoch;
  private final BooleanSupplier healthy;
  private @Nullable Dialer dialer;
  private Loop.Timer timer;

  private int beatsWithoutEcho;

  public HeartbeatSender(
      Links links,
      Consensus consensus,
      ControllerRole local,
      ImageFollower follower,
      LocalLeaders leaders,
      long intervalMs,
      long brokerEpoch,
      BooleanSupplier healthy) {
    this.links = links;
    this.consensus = consensus;
    this.local = local;
    this.follower = follower;
    this.leaders = leaders;
    this.intervalMs = intervalMs;
    this.brokerEpoch = brokerEpoch;
    this.healthy = healthy;
    this.timer = links.loop().after(intervalMs, this::tick);
  }

  /// The heartbeat interval of a node with this configuration.
  public static long intervalMs(Configs configs) {
    return Math.max(
        1, configs.brokerNumber(ClusterImage.EMPTY, RegisterBroker.HEARTBEAT_INTERVAL_KEY));
  }

  /// Reconnects, even to the same node: it may have lost power, and the link with it. While no
  /// controller is known, the last one gets the heartbeats.
  public void controllerChanged() {
    Peer peer = consensus.leader();
    if (peer != null || local.isActive()) {
      hangUp();
      dialer = peer == null ? null : new Dialer(links, peer, Service.HEARTBEATS, this);
    }
  }

  public void stop() {
    timer.cancel();
    hangUp();
  }

  @Override
  public void opened(Link link) {
    beatsWithoutEcho = 0;
    send(link);
  }

  @Override
  public void received(Link link, ByteBuffer message) {
    switch (Liveness.read(new Reader(message))) {
      case HeartbeatEcho _ -> beatsWithoutEcho = 0;
      case DrainRequest request -> drain(link, request, 0);
      case Heartbeat _, DrainResponse _ ->
          throw new MalformedMessageException("received a message that only a broker may send");
    }
  }

  private void drain(Link link, DrainRequest request, int polls) {
    if (follower.index() < request.index() && polls < IMAGE_POLLS_MAX) {
      links.loop().after(IMAGE_POLL_MS, () -> drain(link, request, polls + 1));
      return;
    }
    Map<Handover, Integer> positions = new LinkedHashMap<>();
    for (DrainRequest.Planned each : request.partitions()) {
      PartitionId id = new PartitionId(each.topicId(), each.index());
      positions.put(
          new Handover(id, each.partitionEpoch(), links.nodeId(), each.successorId()),
          positions.size());
    }
    leaders.drain(
        List.copyOf(positions.keySet()),
        drained -> {
          List<Integer> some = drained.stream().map(positions::get).toList();
          link.send(new DrainResponse(request.requestId(), some)::write);
        });
  }

  private void hangUp() {
    if (dialer != null) {
      dialer.close();
    }
  }

  private void tick() {
    timer = links.loop().after(intervalMs, this::tick);
    if (dialer == null || !dialer.peer().equals(consensus.leader())) {
      controllerChanged();
    }
    if (local.isActive()) {
      local.sessions().heard(links.nodeId(), heartbeat(false), null);
    } else if (dialer != null && dialer.link().isOpen()) {
      send(dialer.link());
    }
  }

  private void send(Link link) {
    if (++beatsWithoutEcho > REDIAL_AFTER_BEATS) {
      link.close("the controller does not answer heartbeats");
    } else {
      link.send(heartbeat(beatsWithoutEcho >= ECHO_AFTER_BEATS)::write);
    }
  }

  private Heartbeat heartbeat(boolean wantsEcho) {
    return new Heartbeat(brokerEpoch, follower.index(), healthy.getAsBoolean(), wantsEcho, true);
  }
}
