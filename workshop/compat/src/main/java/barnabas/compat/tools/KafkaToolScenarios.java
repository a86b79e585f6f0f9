package barnabas.compat.tools;

import barnabas.compat.harness.JavaCluster;
import barnabas.compat.harness.Scenarios;

/// Tests a broker with Kafka's command-line tools. Arguments: the bootstrap address, a prefix for
/// topic and group names, and optionally a filter for scenario names.
public final class KafkaToolScenarios {

  public static void main(String[] args) {
    var tools = new KafkaTools(args[0], args[1]);
    var all = new Scenarios(tools.screen());
    new ToolTopicScenarios(tools).addTo(all);
    new ToolRecordScenarios(tools).addTo(all);
    new ToolGroupScenarios(tools).addTo(all);
    new ToolConfigScenarios(tools).addTo(all);
    new ToolClusterScenarios(tools).addTo(all);
    new ToolTransactionScenarios(tools, new JavaCluster(args[0], args[1])).addTo(all);
    all.play(args.length > 2 ? args[2] : "");
  }

  private KafkaToolScenarios() {}
}
