package barnabas.tools.admin;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.Lookups;
import barnabas.admin.deletion.DeletionChecks;
import barnabas.admin.offsets.OffsetPlan;
import barnabas.admin.offsets.OffsetTarget;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Topology;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.ForceOption;
import barnabas.tools.connection.PartitionChoice;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Deletes the oldest records of a topic.
@Command(
    name = "trim",
    description = {
      "Deletes the oldest records of a topic, up to a given offset or time.",
      "Only shows what would be done, unless --execute is given."
    },
    footer = {
      "  ./barnabas topics trim flights --to-time 7d",
      "  ./barnabas topics trim flights --to-time 2001-01-10T00:00:00Z --execute",
      "  ./barnabas topics trim flights --partition 0 --to-offset 17 --execute",
      "  ./barnabas topics trim flights --to-latest --execute    all records there are now"
    })
public final class TrimCommand implements Callable<Integer> {

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Parameters(paramLabel = "TOPIC")
  String topic = "";

  @Mixin PartitionChoice partitions = new PartitionChoice();

  @Mixin ForceOption force = new ForceOption();

  @ArgGroup(exclusive = true, multiplicity = "1")
  OffsetOptions offsets = new OffsetOptions();

  @Option(names = "--execute", description = "Delete the records. This cannot be undone.")
  boolean execute;

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  public TrimCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    OffsetTarget target = offsets.target();
    try (var admin = connecting.admin()) {
      Topology.Topic known = Lookups.existingTopic(admin, topic);
      OffsetPlan plan = OffsetPlan.ofTrim(admin, known, partitions::has, target);
      if (plan.moves().isEmpty()) {
        throw new ToolFailure(topic + " has no such partition");
      }
      force.check(terminal, !execute, () -> new DeletionChecks(admin, known).againstTrim(plan));
      if (execute) {
        plan.changes().deleteRecords(admin);
      }
      table(plan).print(terminal.out(), json);
      if (!json) {
        terminal.println(execute ? "done" : "nothing was changed; add --execute to do it");
      }
      return 0;
    }
  }

  private static Table table(OffsetPlan plan) {
    var table = new Table("TOPIC", "PARTITION", "FIRST OFFSET", "NEW FIRST OFFSET", "DELETED");
    for (OffsetPlan.OffsetMove move : plan.moves()) {
      long from = requireNonNullElse(move.before(), 0L);
      table.add(move.topic(), move.partition(), from, move.after(), move.after() - from);
    }
    return table;
  }
}
