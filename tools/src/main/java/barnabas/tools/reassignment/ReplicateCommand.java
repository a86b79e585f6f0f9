package barnabas.tools.reassignment;

import barnabas.admin.connection.MissingTopics;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.DiskSnapshot;
import barnabas.admin.placement.Layout;
import barnabas.admin.placement.Plan;
import barnabas.admin.placement.Planner;
import barnabas.admin.text.ToolFailure;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Changes the replication factor of topics, by default to three.
@Command(
    name = "replicate",
    description = "Changes the replication factor of topics, by default to three.",
    footer = {
      "  ./barnabas cluster replicate --execute",
      "  ./barnabas cluster replicate --topic flights --replication-factor 2"
    })
public final class ReplicateCommand extends ReassignmentCommand {
  @Option(
      names = "--replication-factor",
      paramLabel = "N",
      description =
          "Exactly this many replicas (default: at least 3, or one on each broker if there are fewer).")
  @Nullable Integer factor;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "Only this one; repeatable (default: all but the internal ones).")
  SortedSet<String> topics = new TreeSet<>();

  public ReplicateCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void check(ClusterSnapshot cluster) {
    if (factor != null && factor < 1) {
      throw ToolFailure.usage("--replication-factor: " + factor + " is less than 1");
    }
    if (factor != null && factor > cluster.brokers().size()) {
      throw new ToolFailure(
          "%d replicas need as many brokers, and there are only %s"
              .formatted(factor, cluster.brokers().keySet()));
    }
    for (String topic : topics) {
      if (cluster.partitions(one -> one.name().topic().equals(topic)).isEmpty()) {
        throw MissingTopics.missing(
            cluster.partitions().stream().map(one -> one.name().topic()).distinct().toList(),
            topic);
      }
    }
  }

  @Override
  ReassignmentSteps agenda(ClusterSnapshot cluster, DiskSnapshot disks) {
    int usual = cluster.defaultReplicationFactor(disks);
    Plan plan = Planner.replicate(Layout.of(cluster, disks, Set.of()), one -> wanted(one, usual));
    return new ReassignmentSteps(List.of(), plan, List.of());
  }

  private int wanted(Layout.Partition one, int usual) {
    if (topics.isEmpty() ? one.isInternal() : !topics.contains(one.name().topic())) {
      return one.replicas().size();
    }
    return factor == null ? Math.max(usual, one.replicas().size()) : factor;
  }

  @Override
  String reason() {
    return factor == null ? "replicate" : "replicate --replication-factor " + factor;
  }
}
