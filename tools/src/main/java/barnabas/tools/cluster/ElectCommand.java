package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.facts.ClusterSnapshot;
import barnabas.admin.facts.ClusterSnapshot.Partition;
import barnabas.admin.facts.ClusterSnapshot.State;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ClusterAdmin;
import barnabas.client.TopicPartition;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.PartitionChoice;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.ElectLeadersResponse;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Triggers preferred or unclean leader elections.
@Command(
    name = "elect",
    description = "Gives partitions back to their preferred leaders, or elects unclean ones.",
    footer = {
      "  ./barnabas cluster elect",
      "  ./barnabas cluster elect --unclean",
      "  ./barnabas cluster elect --unclean --topic flights --partition 3 --execute"
    })
public final class ElectCommand implements Runnable {
  private static final String COST =
      """

      A running replica would lead although it is not in sync. Acknowledged records that it lacks are
      lost permanently: other replicas drop them when they return, and new records take their
      offsets. Only the stopped replicas know how many there are. Starting those loses nothing.
      nothing was changed; add --execute to do it
      """;

  private final Terminal terminal;

  @Mixin ChangeOptions connecting = new ChangeOptions();

  @Option(names = "--topic", paramLabel = "TOPIC", description = "Only this topic.")
  @Nullable String topic;

  @Mixin PartitionChoice choice = new PartitionChoice();

  @Option(
      names = "--unclean",
      description = "For offline partitions: any running replica. May lose acknowledged records.")
  boolean unclean;

  @Option(names = "--execute", description = "Run the unclean election (default: dry run).")
  boolean execute;

  public ElectCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (topic == null && choice.partitions != null) {
      throw ToolFailure.usage("--partition needs --topic");
    }
    try (var admin = connecting.admin()) {
      ClusterSnapshot cluster = ClusterSnapshot.of(admin, QuorumSnapshot.withLeader(admin));
      if (topic != null && cluster.partitions(this::isChosen).isEmpty()) {
        Lookups.existingTopic(admin, topic);
        throw new ToolFailure(topic + " has no such partition");
      }
      List<Partition> needy =
          cluster.partitions(
              one -> isChosen(one) && (unclean ? one.isOffline() : one.canPreferredLead()));
      if (needy.isEmpty()) {
        terminal.println(
            unclean
                ? "no partition is offline"
                : "every preferred replica that is in sync is already the leader");
      } else if (unclean && !execute) {
        showCost(cluster, needy);
      } else {
        elect(admin, needy.stream().map(Partition::name).toList());
      }
    }
  }

  private boolean isChosen(Partition one) {
    return topic == null
        || (one.name().topic().equals(topic) && choice.has(one.name().partition()));
  }

  private void showCost(ClusterSnapshot cluster, List<Partition> offline) {
    var table = new Table("TOPIC", "PARTITION", "RUNNING", "DOWN");
    for (Partition one : offline) {
      List<Integer> down =
          one.replicas().stream().filter(id -> cluster.state(id) == State.DOWN).toList();
      List<Integer> running = one.replicas().stream().filter(id -> !down.contains(id)).toList();
      table.add(one.name().topic(), one.name().partition(), running, down);
    }
    table.print(terminal.out());
    terminal.out().print(COST);
  }

  private void elect(BlockingAdmin admin, List<TopicPartition> partitions) {
    ElectLeadersResponse response =
        connecting.dryRun
            ? ElectLeadersResponse.DEFAULT
            : admin.change((one, reply) -> new ClusterAdmin(one).elect(unclean, partitions, reply));
    List<String> refusals = new ArrayList<>();
    for (var results : response.replicaElectionResults()) {
      for (var one : results.partitionResult()) {
        ErrorCode code = ErrorCode.of(one.errorCode());
        if (code != ErrorCode.NONE && code != ErrorCode.ELECTION_NOT_NEEDED) {
          refusals.add(
              "%s-%d: %s"
                  .formatted(
                      results.topic(),
                      one.partitionId(),
                      Objects.requireNonNullElse(one.errorMessage(), code.name())));
        }
      }
    }
    int elected = partitions.size() - refusals.size();
    terminal
        .out()
        .printf(
            "elected %s leaders for %s%n",
            unclean ? "unclean" : "preferred", Counts.partitions(elected));
    if (unclean && elected > 0) {
      terminal.println("the brokers' logs show which offsets were lost");
    }
    if (!refusals.isEmpty()) {
      throw new ToolFailure(
          "no election for %s; %s"
              .formatted(Counts.partitions(refusals.size()), refusals.getFirst()));
    }
  }
}
