package barnabas.broker.api.common;

import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.PartitionState;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The cluster's brokers as the clients of one listener see them. Immutable.
///
/// @param hiddenId a broker that is shown as fenced although the image has it active, or -1
public record BrokerView(ClusterImage image, String listener, int hiddenId) {
  public static BrokerView of(Shard shard, RequestContext context) {
    return new BrokerView(shard.image(), context.session().listener(), -1);
  }

  /// A copy that hides one broker, if clients have another one to connect to.
  public BrokerView hiding(int brokerId) {
    boolean hasOther = usable(brokerId).stream().anyMatch(each -> each.id != brokerId);
    return hasOther ? new BrokerView(image, listener, brokerId) : this;
  }

  /// A broker, with its address on this listener.
  public record Entry(int id, String host, int port, @Nullable String rack, boolean fenced) {}

  /// The brokers that have the listener, fenced or not.
  public List<Entry> registered() {
    return image.brokers().keySet().stream().map(this::find).filter(Objects::nonNull).toList();
  }

  /// The brokers that clients should use. If all are fenced, it is the one that they are connected
  /// to: some clients never refresh their metadata after an empty list.
  public List<Entry> usable(int askedId) {
    List<Entry> live = registered().stream().filter(each -> !each.fenced).toList();
    Entry asked = find(askedId);
    return live.isEmpty() && asked != null ? List.of(asked) : live;
  }

  /// A broker, unless it is unknown, fenced, or lacks the listener.
  public @Nullable Entry live(int brokerId) {
    Entry found = find(brokerId);
    return found == null || found.fenced ? null : found;
  }

  /// The controller id to report to clients: the active controller if it is a live broker,
  /// otherwise any other broker, which forwards the requests.
  public int controllerId(int activeId, int askedId) {
    if (live(activeId) != null) {
      return activeId;
    }
    return live(askedId) != null
        ? askedId
        : usable(askedId).stream().mapToInt(Entry::id).findFirst().orElse(askedId);
  }

  /// Why clients can't reach a partition's leader; NONE if they can.
  public ErrorCode leaderError(PartitionState partition) {
    Broker leader = image.brokers().get(partition.leader());
    if (leader == null || isFenced(leader)) {
      return ErrorCode.LEADER_NOT_AVAILABLE;
    }
    return leader.endpoint(listener) == null ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.NONE;
  }

  public List<Integer> offlineReplicas(PartitionState partition) {
    List<Integer> offline = new ArrayList<>();
    for (int replica : partition.replicas()) {
      Broker broker = image.brokers().get(replica);
      if (broker == null || isFenced(broker) || broker.endpoint(listener) == null) {
        offline.add(replica);
      }
    }
    return offline.isEmpty() ? List.of() : List.copyOf(offline);
  }

  private boolean isFenced(Broker broker) {
    return broker.fenced() || broker.id() == hiddenId;
  }

  private @Nullable Entry find(int brokerId) {
    Broker broker = image.brokers().get(brokerId);
    Broker.Endpoint endpoint = broker == null ? null : broker.endpoint(listener);
    return broker == null || endpoint == null
        ? null
        : new Entry(brokerId, endpoint.host(), endpoint.port(), broker.rack(), isFenced(broker));
  }
}
