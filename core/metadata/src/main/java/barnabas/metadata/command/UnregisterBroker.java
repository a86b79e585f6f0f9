package barnabas.metadata.command;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.ImageEvents;
import barnabas.metadata.image.Move;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.schema.BrokerRemoved;
import barnabas.metadata.schema.Event;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Removes a broker permanently. Its replicas stay assigned to its id, but elections no longer wait
/// for them, and reassignments to it are cancelled. If its process is still running, it stops.
public record UnregisterBroker(int brokerId) implements Command.WithVerdict {
  @Override
  public Decision<Verdict> decide(Situation situation) {
    ClusterImage image = situation.image();
    if (!image.brokers().containsKey(brokerId)) {
      return Decision.nothing(
          Verdict.of(ErrorCode.BROKER_ID_NOT_REGISTERED, "Broker %d is not registered.", brokerId));
    }
    if (!image.hasBrokerBesides(brokerId)) {
      return Decision.nothing(
          Verdict.of(ErrorCode.INVALID_REQUEST, "Broker %d is the only broker.", brokerId));
    }
    List<Event> removal = new ArrayList<>();
    ConfigResource configs = ConfigResource.broker(brokerId);
    image
        .configs(configs)
        .keySet()
        .forEach(key -> removal.add(ImageEvents.config(configs, key, null)));
    removal.add(new BrokerRemoved(brokerId));
    Elections elections = new Elections(situation, removal);
    for (PartitionId id : elections.select(each -> each.replicas().contains(brokerId))) {
      Move move = Objects.requireNonNull(elections.partition(id)).move();
      elections.change(
          id,
          replicas -> {
            replicas.doubtLog(brokerId);
            if (move != null && move.newcomers().contains(brokerId)) {
              replicas.moveTo(move.original());
            }
          });
    }
    elections.settleAll();
    return elections.decision(Verdict.NONE, "broker " + brokerId + " is unregistered on request");
  }

  @Override
  public boolean urgent() {
    return true;
  }
}
