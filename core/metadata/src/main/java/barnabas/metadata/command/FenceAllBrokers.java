package barnabas.metadata.command;

import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.schema.BrokerStateSet;
import java.util.List;

/// Fences all brokers at once, so that every in-sync replica stays eligible. Of brokers that are
/// fenced one by one, only the last `min.insync.replicas` do.
public record FenceAllBrokers() implements Command.WithVerdict {

  @Override
  public Decision<Verdict> decide(Situation situation) {
    List<BrokerStateSet> fencings =
        situation.image().brokers().values().stream()
            .filter(broker -> !broker.fenced())
            .map(broker -> new BrokerStateSet(broker.id(), Broker.State.FENCED.code()))
            .toList();
    Elections elections = new Elections(situation, fencings);
    elections.settleAll();
    return elections.decision(
        Verdict.NONE, "all brokers are fenced: no registered process is alive");
  }

  @Override
  public boolean urgent() {
    return true;
  }
}
