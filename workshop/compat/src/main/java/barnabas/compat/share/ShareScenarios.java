package barnabas.compat.share;

import barnabas.compat.harness.Broker;
import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.Setup;
import barnabas.harness.JavaProcess;
import java.util.List;

/// Tests `KafkaShareConsumer` and the Admin API for share groups, on a broker of its own that
/// allows short locks and heartbeats.
///
/// Arguments: an address that is not used, a prefix for names, and optionally a filter for scenario
/// names.
public final class ShareScenarios {
  private static final String SETTINGS =
      """
      group.share.min.record.lock.duration.ms=1000
      group.share.min.heartbeat.interval.ms=200
      group.share.heartbeat.interval.ms=200
      offsets.topic.num.partitions=2
      transaction.state.log.num.partitions=2
      share.coordinator.state.topic.num.partitions=2
      auto.create.topics.enable=false
      """;

  public static void main(String[] args) throws Exception {
    Broker broker = Broker.startAnother(Setup.of(List.of(), SETTINGS, List.of()));
    JavaProcess.atTheEnd(broker::close);
    var cluster = new ClusterView(broker.address(), args[1]);
    var all = new Scenarios();
    new ShareAcknowledgementScenarios(cluster).addTo(all);
    new ShareFetchScenarios(cluster).addTo(all);
    new ShareAdminScenarios(cluster).addTo(all);
    all.add(
        "acknowledgements and delivery counts outlast a kill of the broker",
        () -> new ShareAcknowledgementScenarios(cluster).restart(broker));
    all.play(args.length > 2 ? args[2] : "");
  }

  private ShareScenarios() {}
}
