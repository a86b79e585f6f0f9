package barnabas.compat.streams;

import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;
import barnabas.compat.streams.StreamsApplication.Kind;
import barnabas.compat.tools.KafkaTools;
import java.util.List;
import java.util.Map;

/// Tests `kafka-streams-groups` on a word count. The scenarios run in sequence.
public final class StreamsToolScenarios {
  private final ClusterView cluster;
  private final KafkaTools tools;
  private final String group;
  private final String lines;
  private final String repartition;

  /// Arguments: the bootstrap address, and a prefix for the names of topics and applications.
  public static void main(String[] args) throws Exception {
    var scenarios = new StreamsToolScenarios(args[0], args[1]);
    var all = new Scenarios(scenarios.tools.screen());
    all.add("lists and describes a running application", scenarios::describes);
    all.add("resets and deletes the offsets of a stopped application", scenarios::resets);
    all.add("deletes the group with its internal topics", scenarios::deletes);
    all.play("");
  }

  private StreamsToolScenarios(String bootstrap, String prefix) throws Exception {
    cluster = new ClusterView(bootstrap, prefix);
    tools = new KafkaTools(bootstrap, prefix);
    group = cluster.topics().named("tool");
    lines = cluster.topics().topic("lines", 1);
    repartition = group + "-words-repartition";
  }

  private void describes() throws Exception {
    String counts = cluster.topics().topic("counts", 1);
    Map<String, String> settings = StreamsProcess.settings(cluster, "tool");
    GroupProtocol.useStreams(settings);
    tools.write(lines, "to be\n");

    try (var _ = StreamsProcess.start(Kind.WORDS, lines, counts, settings)) {
      cluster.awaitRecords(counts, 2);
      cluster.awaitCommitted("tool", lines);
      cluster.awaitCommitted("tool", repartition);

      tools.run("kafka-streams-groups --list --state").has(group + " Stable");
      tools.run("kafka-groups --list").has(group + " Streams streams");
      run("--describe --state").has(group + " … Stable 1");
      run("--describe --members").has(group + " …ACTIVE: 0:[0]; 1:[0];…");
      run("--describe --offsets").has(group + " " + lines + " 0 0");
    }
  }

  private void resets() throws Exception {
    run("--reset-offsets --input-topic " + lines + " --to-earliest --execute");
    equal(List.copyOf(cluster.committed("tool", lines).values()), List.of(0L));

    run("--delete-offsets --input-topic " + lines);
    equal(cluster.committed("tool", lines), Map.of());
  }

  private void deletes() {
    run("--delete --delete-all-internal-topics");

    tools.run("kafka-streams-groups --list").lacks(group);
    Scenarios.await(
        "the internal topics to be deleted",
        () -> !tools.run("kafka-topics --list").text().contains(group + "-words-"));
  }

  private KafkaTools.ToolOutput run(String options) {
    return tools.run("kafka-streams-groups --group " + group + " " + options);
  }
}
