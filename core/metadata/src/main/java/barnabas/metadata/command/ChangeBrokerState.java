package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.schema.BrokerStateSet;
import java.util.List;

/// Fences, unfences or shuts down a broker, and runs the resulting leader elections.
///
/// @param reason for the controller's log
public record ChangeBrokerState(int brokerId, long brokerEpoch, Broker.State state, String reason)
    implements Command.WithVerdict {

  @Override
  public Decision<Verdict> decide(Situation situation) {
    Broker broker = situation.image().brokers().get(brokerId);
    if (broker == null || broker.epoch() != brokerEpoch) {
      return Decision.nothing(Verdict.staleBroker(brokerId, brokerEpoch));
    }
    if (broker.state() == state || broker.state() == Broker.State.STOPPED) {
      return Decision.nothing(Verdict.NONE);
    }
    Elections elections =
        new Elections(situation, List.of(new BrokerStateSet(brokerId, state.code())));
    elections.settleAll();
    String what = state == Broker.State.ACTIVE ? " is unfenced: " : " is fenced: ";
    return elections.decision(Verdict.NONE, "broker " + brokerId + what + reason);
  }

  @Override
  public boolean urgent() {
    return true;
  }

  /// Nothing follows a stop, so a late copy of it undoes nothing.
  @Override
  public boolean repeatable() {
    return state == Broker.State.STOPPED;
  }
}
