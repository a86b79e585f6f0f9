package barnabas.compat.tools;

import static barnabas.compat.harness.Scenarios.check;

import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.ThreeNodes;
import java.io.IOException;

/// Tests Kafka's command-line tools on three nodes, one of which is killed and restarted. Each
/// scenario continues from the previous one. Arguments: as for [KafkaToolScenarios]; only the
/// prefix is used.
public final class ClusterToolScenarios {
  private static final String STATUS = "kafka-metadata-quorum describe --status";
  private static final String ENDPOINTS = "kafka-cluster list-endpoints --include-fenced-brokers";

  private final ThreeNodes nodes;
  private final KafkaTools tools;
  private final String topic;
  private final int victim;
  private final int second;
  private final int third;

  private ClusterToolScenarios(ThreeNodes nodes, String prefix) throws Exception {
    this.nodes = nodes;
    this.victim = nodes.controller();
    this.second = 1 + victim % 3;
    this.third = 1 + second % 3;
    this.tools = new KafkaTools(nodes.address(second), prefix);
    this.topic = tools.named("replicated");
  }

  public static void main(String[] args) throws Exception {
    var played = new ClusterToolScenarios(ThreeNodes.start(), args[1]);
    var all = new Scenarios(played.tools.screen());
    all.add("kafka-metadata-quorum describes three voters", played::quorum);
    all.add("kafka-topics places three replicas and refuses four", played::replicas);
    all.add("kafka-metadata-quorum shows another leader after a kill", played::kill);
    all.add("kafka-topics lists partitions that are under-replicated and at min ISR", played::isr);
    all.add("kafka-leader-election can't elect a replica that is down", played::unavailable);
    all.add("kafka-cluster lists a fenced broker and unregisters it", played::unregister);
    all.add("kafka-leader-election gives the lead back to a broker that returns", played::elect);
    all.add("kafka-features describes each node, and changes a level for all", played::features);
    new ToolMoveScenarios(played.nodes, played.tools).addTo(all);
    all.play("");
  }

  private void quorum() {
    tools.run(STATUS).has("LeaderId: " + victim).has("CurrentObservers: []");
    for (int id : ThreeNodes.IDS) {
      shows(STATUS, "CurrentVoters: […{\"id\": %d, …CONTROLLER://127.0.1.%d:…".formatted(id, id));
      shows(
          "kafka-metadata-quorum describe --replication",
          id + " … 0 … " + (id == victim ? "Leader" : "Follower"));
    }
  }

  private void replicas() {
    tools.run(
        "kafka-topics --create --config min.insync.replicas=2 --topic %s --replica-assignment %d:%d:%d"
            .formatted(topic, victim, second, third));
    showsLeader("", victim);
    tools.write(topic, "before\n");
    tools.refused("kafka-topics --create --replication-factor 4 --topic " + tools.named("four"));
  }

  private void kill() throws Exception {
    nodes.node(victim).kill();
    showsLeader("", second);
    check(nodes.controller() != victim, "the killed node leads the quorum");
    shows(STATUS, "LeaderId: " + nodes.controller());
  }

  private void isr() {
    showsLeader(" --under-replicated-partitions", second);
    showsLeader(" --at-min-isr-partitions", second);
    tools.run("kafka-topics --describe --under-min-isr-partitions").is();
    tools.run("kafka-topics --describe --unavailable-partitions").is();
    tools.write(topic, "meanwhile\n");
  }

  private void unavailable() {
    tools.refused(election()).has("…PreferredLeaderNotAvailableException…");
  }

  private void unregister() {
    shows(ENDPOINTS, victim + " … fenced broker");
    tools
        .run("kafka-cluster unregister --id " + victim)
        .is("Broker " + victim + " is no longer registered.");
    nodes.await("a header line and two brokers", () -> tools.run(ENDPOINTS).rows().size() == 3);
  }

  private void elect() throws IOException {
    nodes.makeWhole();
    tools
        .run(election())
        .has("Successfully completed leader election (PREFERRED) for partitions " + topic + "-0");
    showsLeader("", victim);
    tools
        .run(
            "kafka-console-consumer --partition 0 --offset 0 --max-messages 2 --timeout-ms 30000 --topic "
                + topic)
        .has("before")
        .has("meanwhile");
  }

  private void features() {
    String level = "Feature: group.version … FinalizedVersionLevel: %d Epoch: …";
    tools
        .run("kafka-features downgrade --feature group.version=0")
        .is("group.version was downgraded to 0.");
    ThreeNodes.IDS.forEach(
        id -> shows("kafka-features describe --node-id " + id, level.formatted(0)));
    tools
        .run("kafka-features upgrade --feature group.version=1")
        .is("group.version was upgraded to 1.");
    shows("kafka-features describe", level.formatted(1));
    tools.refused("kafka-features upgrade --feature group.version=9");
  }

  private String election() {
    return "kafka-leader-election --election-type preferred --partition 0 --topic " + topic;
  }

  private void showsLeader(String option, int leader) {
    shows(
        "kafka-topics --describe --topic " + topic + option,
        "Topic: %s Partition: 0 Leader: %d Replicas: %d,%d,%d …"
            .formatted(topic, leader, victim, second, third));
  }

  private void shows(String command, String row) {
    nodes.await(row, () -> tools.run(command).has(row).code() == 0);
  }
}
