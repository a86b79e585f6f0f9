package barnabas.tools.admin;

import barnabas.admin.connection.Lookups;
import barnabas.admin.offsets.GroupDescription;
import barnabas.admin.offsets.OffsetPlan;
import barnabas.admin.offsets.OffsetTarget;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.PartitionChoice;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Moves a group's offsets.
@Command(
    name = "reset",
    description = {
      "Changes the committed offsets of a group that has no members.",
      "Only shows what would be done, unless --execute is given."
    },
    footer = {
      "  ./barnabas groups reset delays --topic flights --to-earliest",
      "  ./barnabas groups reset delays --topic flights --to-time 2h --execute",
      "  ./barnabas groups reset delays --topic flights --partition 0 --to-offset 17 --execute",
      "  ./barnabas groups reset delays --all-topics --shift-by=-100 --execute"
    })
public final class ResetCommand implements Callable<Integer> {

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Parameters(paramLabel = "GROUP")
  String group = "";

  @ArgGroup(exclusive = true, multiplicity = "1")
  Scope scope = new Scope();

  @Mixin PartitionChoice partitions = new PartitionChoice();

  @ArgGroup(exclusive = true, multiplicity = "1")
  OffsetOptions offsets = new OffsetOptions();

  @Option(names = "--execute", description = "Apply the change.")
  boolean execute;

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  /// The topics whose offsets are reset.
  static final class Scope {
    @Option(
        names = "--topic",
        paramLabel = "TOPIC",
        description = "The offsets of this topic. May be repeated.")
    @Nullable List<String> topics;

    @Option(names = "--all-topics", description = "All topics for which the group has offsets.")
    boolean all;
  }

  public ResetCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    OffsetTarget target = offsets.target();
    try (var admin = connecting.admin()) {
      GroupDescription.of(admin, group).requireNoMembers();
      SortedMap<TopicPartition, Long> before = Lookups.committedOffsets(admin, group);
      OffsetPlan plan =
          OffsetPlan.concat(
              topics(before).stream()
                  .map(name -> Lookups.existingTopic(admin, name))
                  .map(topic -> OffsetPlan.of(admin, topic, partitions::has, target, before)));
      if (before.isEmpty() && scope.topics == null) {
        throw new ToolFailure(group + " has no offsets to reset; name its topics with --topic");
      }
      if (plan.moves().isEmpty()) {
        throw new ToolFailure("cannot reset " + group + ": no such partition or committed offset");
      }
      if (execute) {
        plan.commit(admin, group);
      }
      var table = new Table("TOPIC", "PARTITION", "OFFSET", "NEW OFFSET");
      plan.moves()
          .forEach(one -> table.add(one.topic(), one.partition(), one.before(), one.after()));
      table.print(terminal.out(), json);
      if (!json) {
        terminal.println(execute ? "done" : "nothing was changed; add --execute to do it");
      }
      return 0;
    }
  }

  private SortedSet<String> topics(SortedMap<TopicPartition, Long> before) {
    var topics = new TreeSet<String>();
    if (scope.topics != null) {
      topics.addAll(scope.topics);
    } else {
      before.keySet().forEach(one -> topics.add(one.topic()));
    }
    return topics;
  }
}
