package barnabas.tools.reassignment;

import barnabas.admin.text.Sizes;
import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.tools.reassignment.BrokerDirectories.Stored;
import barnabas.tools.reassignment.BrokerDirectories.Transfer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Moves replicas between the log directories of a broker, shows such moves, or cancels them.
@Command(
    name = "move-dir",
    description = "Moves replicas between the log directories of a broker.",
    footerHeading = "%nWithout --from and --to, it shows the moves in progress.%n%nExamples:%n",
    footer = {
      "  ./barnabas cluster move-dir 1 --from /disk2 --throttle 50M --execute",
      "  ./barnabas cluster move-dir 1 --topic flights --to /disk3 --execute",
      "  ./barnabas cluster move-dir 1 --cancel --execute"
    })
public final class MoveDirCommand implements Runnable {
  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Parameters(paramLabel = "NODE", description = "The broker's id.")
  int brokerId;

  @Option(names = "--from", paramLabel = "DIR", description = "Only replicas in this directory.")
  @Nullable String from;

  @Option(
      names = "--to",
      paramLabel = "DIR",
      description = "The destination (default: the directory with the most free space).")
  @Nullable String to;

  @Option(names = "--topic", paramLabel = "TOPIC", description = "Only replicas of this topic.")
  @Nullable String topic;

  @Option(
      names = "--partition",
      paramLabel = "N",
      description = "Only this partition of the topic.")
  @Nullable Integer partition;

  @Option(
      names = "--throttle",
      paramLabel = "RATE",
      description = "Bytes per second that the broker may copy, such as 50M.")
  @Nullable String throttle;

  @Option(names = "--cancel", description = "Cancel their moves.")
  boolean cancel;

  @Option(names = "--execute", description = "Apply the change and wait for it (default: dry run).")
  boolean execute;

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  public MoveDirCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    checkUsage();
    Long rate = throttle == null ? null : Sizes.rate(throttle);
    boolean plans = !cancel && (from != null || to != null);
    try (var admin = execute ? connecting.patientAdmin() : connecting.admin()) {
      var mover = new DirectoryMover(admin, terminal, brokerId);
      BrokerDirectories directories = mover.describe();
      List<Stored> chosen = chosen(directories);
      List<Transfer> moves =
          plans
              ? directories.plan(chosen, to == null ? null : directories.path(to))
              : directories.underWay(chosen);
      print(moves);
      if (rate != null) {
        terminal.report(json, Sizes.throttle(rate));
      }
      if (execute) {
        SortedMap<TopicPartition, String> paths = new TreeMap<>();
        moves.forEach(
            one -> paths.put(one.replica().partition(), cancel ? one.replica().path() : one.to()));
        mover.execute(paths, rate);
      }
      if (moves.isEmpty()) {
        terminal.report(json, plans ? "there is nothing to do" : "no replica is moving");
      } else if (execute || plans || cancel) {
        terminal.report(json, execute ? "done" : "nothing was changed; add --execute to do it");
      }
    }
  }

  private void checkUsage() {
    if (partition != null && topic == null) {
      throw ToolFailure.usage("--partition needs --topic");
    }
    if (cancel && (to != null || throttle != null)) {
      throw ToolFailure.usage("--cancel takes neither --to nor --throttle");
    }
  }

  private List<Stored> chosen(BrokerDirectories directories) {
    List<Stored> named =
        directories.replicas().stream()
            .filter(one -> topic == null || topic.equals(one.partition().topic()))
            .filter(one -> partition == null || partition == one.partition().partition())
            .toList();
    if (topic != null && named.isEmpty()) {
      throw new ToolFailure(
          "broker %d has no replica of %s%s"
              .formatted(brokerId, topic, partition == null ? "" : "-" + partition));
    }
    String path = from == null ? null : directories.path(from);
    return named.stream().filter(one -> path == null || path.equals(one.path())).toList();
  }

  private void print(List<Transfer> moves) {
    if (moves.isEmpty() && !json) {
      return;
    }
    var table = new Table("TOPIC", "PARTITION", "FROM", "TO", "BYTES", "LEFT");
    for (Transfer one : moves) {
      Stored replica = one.replica();
      table.add(
          replica.partition().topic(),
          replica.partition().partition(),
          replica.path(),
          one.to(),
          Table.size(replica.bytes(), json),
          Table.size(one.leftBytes(), json));
    }
    table.print(terminal.out(), json);
    terminal.out().flush();
  }
}
