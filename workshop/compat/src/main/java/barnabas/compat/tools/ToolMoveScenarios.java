package barnabas.compat.tools;

import barnabas.compat.harness.Scenarios;
import barnabas.compat.harness.ThreeNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Tests moving one partition between three nodes and their log directories. Each scenario
/// continues from the previous one.
final class ToolMoveScenarios {
  private static final String TOOL = "kafka-reassign-partitions ";

  /// Of 100 kB each: more than a throttle lets pass before it begins to hold back.
  private static final int RECORDS = 40;

  private final ThreeNodes nodes;
  private final KafkaTools tools;
  private final String topic;
  private final Path plan;

  ToolMoveScenarios(ThreeNodes nodes, KafkaTools tools) throws IOException {
    this.nodes = nodes;
    this.tools = tools;
    this.topic = tools.named("moved");
    this.plan = Files.createTempFile("compat", ".json");
    plan.toFile().deleteOnExit();
  }

  void addTo(Scenarios all) {
    all.add(TOOL + "throttles a move, lists it and cancels it", this::cancel);
    all.add(TOOL + "moves a replica into a given log directory of another broker", this::move);
    all.add(
        TOOL + "moves a replica between log directories, as kafka-log-dirs shows",
        this::moveWithin);
    all.add(TOOL + "changes the replication factor, unless that is disallowed", this::factor);
  }

  private void cancel() throws IOException {
    tools.run("kafka-topics --create --replica-assignment 1 --topic " + topic);
    nodes.awaitLeaders(topic, 1);
    tools.write(topic, ("x".repeat(100_000) + "\n").repeat(RECORDS));
    plan("[2]");
    tools
        .run(planned("--execute --throttle 1000"))
        .has("The inter-broker throttle limit was set to 1000 B/s");
    shows(TOOL + "--list", topic + "-0: replicas: 2,1. adding: 2. removing: 1.");
    shows(planned("--verify"), "Reassignment of partition " + topic + "-0 is still in progress.");
    tools
        .run(planned("--cancel"))
        .has("Successfully cancelled partition reassignment for: " + topic + "-0");
    showsReplicas("1");
    awaitNoThrottle();
  }

  private void move() throws IOException {
    moveInto(nodes.directory(3, 1), "--throttle 100000000");
    showsReplicas("3");
  }

  private void moveWithin() throws IOException {
    moveInto(nodes.directory(3, 0), "--replica-alter-log-dirs-throttle 100000000");
  }

  private void moveInto(Path directory, String throttle) throws IOException {
    plan("[3],\"log_dirs\":[\"" + directory + "\"]");
    tools.run(planned("--execute --timeout 60000 " + throttle));
    shows(planned("--verify"), "Clearing topic-level throttles on topic " + topic);
    shows(planned("--verify"), "Reassignment of replica " + topic + "-0-3 completed successfully.");
    shows(
        "kafka-log-dirs --describe --broker-list 3 --topic-list " + topic,
        "…\"isFuture\":false}],\"error\":null,\"logDir\":\"" + directory + "\"…");
    awaitNoThrottle();
  }

  private void factor() throws IOException {
    plan("[3,2,1]");
    tools.refused(planned("--execute --disallow-replication-factor-change"));
    for (String replicas : List.of("3,2,1", "2")) {
      plan("[" + replicas + "]");
      tools.run(planned("--execute"));
      shows(planned("--verify"), "Reassignment of partition " + topic + "-0 is completed.");
      showsReplicas(replicas);
    }
    tools
        .run(
            "kafka-console-consumer --partition 0 --offset 0 --max-messages %d --timeout-ms 30000 --formatter-property print.value=false --topic %s"
                .formatted(RECORDS, topic))
        .has("Processed a total of " + RECORDS + " messages");
  }

  private void plan(String replicas) throws IOException {
    Files.writeString(
        plan,
        "{\"version\":1,\"partitions\":[{\"topic\":\"%s\",\"partition\":0,\"replicas\":%s}]}"
            .formatted(topic, replicas));
  }

  private String planned(String options) {
    return TOOL + options + " --reassignment-json-file " + plan;
  }

  private void awaitNoThrottle() {
    for (String entity : List.of("--topic " + topic, "--entity-type brokers")) {
      nodes.await(
          "no throttle",
          () ->
              tools
                      .run("kafka-configs --describe " + entity)
                      .lacks("throttled")
                      .lacks("per.second")
                      .code()
                  == 0);
    }
  }

  private void showsReplicas(String replicas) {
    shows("kafka-topics --describe --topic " + topic, "… Replicas: " + replicas + " Isr: …");
  }

  private void shows(String command, String row) {
    nodes.await(row, () -> tools.run(command).has(row).code() == 0);
  }
}
