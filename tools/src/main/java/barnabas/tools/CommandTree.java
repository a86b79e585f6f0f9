package barnabas.tools;

import barnabas.tools.admin.ConfigsCommand;
import barnabas.tools.admin.GroupsCommand;
import barnabas.tools.admin.ProducersCommand;
import barnabas.tools.admin.ProfilesCommand;
import barnabas.tools.admin.QuotasCommand;
import barnabas.tools.admin.ResetCommand;
import barnabas.tools.admin.TopicsCommand;
import barnabas.tools.admin.TransactionsCommand;
import barnabas.tools.admin.TrimCommand;
import barnabas.tools.backup.BackupCommand;
import barnabas.tools.backup.RebuildCommand;
import barnabas.tools.backup.RestoreCommand;
import barnabas.tools.backup.TakeOverCommand;
import barnabas.tools.cluster.ClusterCommand;
import barnabas.tools.cluster.DoctorCommand;
import barnabas.tools.cluster.ElectCommand;
import barnabas.tools.cluster.FinalizeCommand;
import barnabas.tools.cluster.ReleasesCommand;
import barnabas.tools.cluster.RestartCommand;
import barnabas.tools.cluster.StatusCommand;
import barnabas.tools.cluster.UpgradeCommand;
import barnabas.tools.cluster.WaitCommand;
import barnabas.tools.connect.ConnectAddCommand;
import barnabas.tools.connect.ConnectCommand;
import barnabas.tools.connect.ConnectPluginsCommand;
import barnabas.tools.connect.ConnectSetCommand;
import barnabas.tools.connect.ConnectUpgradeCommand;
import barnabas.tools.output.Terminal;
import barnabas.tools.queues.DeadCommand;
import barnabas.tools.queues.QueuesCommand;
import barnabas.tools.queues.ResendCommand;
import barnabas.tools.queues.SetCommand;
import barnabas.tools.reassignment.BalanceCommand;
import barnabas.tools.reassignment.DrainCommand;
import barnabas.tools.reassignment.FillCommand;
import barnabas.tools.reassignment.MoveDirCommand;
import barnabas.tools.reassignment.MovesCommand;
import barnabas.tools.reassignment.RemoveCommand;
import barnabas.tools.reassignment.ReplaceCommand;
import barnabas.tools.reassignment.ReplicateCommand;
import barnabas.tools.records.BenchCommand;
import barnabas.tools.records.ConsumeCommand;
import barnabas.tools.records.ProduceCommand;
import barnabas.tools.schemas.AdoptCommand;
import barnabas.tools.schemas.ExportCommand;
import barnabas.tools.schemas.ImportCommand;
import barnabas.tools.schemas.SchemasCommand;
import barnabas.tools.security.AclsCommand;
import barnabas.tools.security.SecureCommand;
import barnabas.tools.security.UsersCommand;
import barnabas.tools.sql.SqlCommand;
import barnabas.tools.standby.StandbyCommand;
import barnabas.tools.storage.DumpCommand;
import barnabas.tools.storage.LogCommand;
import barnabas.tools.storage.RecoverCommand;
import barnabas.tools.storage.RejoinCommand;
import barnabas.tools.tables.CreateTableCommand;
import barnabas.tools.tables.DeleteTableCommand;
import barnabas.tools.tables.RewriteTableCommand;
import barnabas.tools.tables.TablesCommand;
import barnabas.tools.tables.VerifyTableCommand;
import barnabas.tools.transfer.FinishCommand;
import barnabas.tools.transfer.TopicCopyCommand;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/// Registers the commands and their subcommands. It builds only those that the arguments name,
/// because reading their annotations takes longer than running most commands. The commands
/// therefore set `addMethodSubcommands = false`.
final class CommandTree {
  private static final List<String> NAMES =
      List.of(
          "topics",
          "produce",
          "consume",
          "groups",
          "queues",
          "transactions",
          "configs",
          "quotas",
          "users",
          "acls",
          "cluster",
          "schemas",
          "connect",
          "sql",
          "tables",
          "import",
          "backup",
          "restore",
          "standby",
          "doctor",
          "bench",
          "profiles",
          "log",
          "secure",
          "completion",
          "start");

  /// The commands for these arguments. Another tool's syntax, such as `topics consume`, needs all.
  static List<CommandLine> needed(Terminal terminal, String... args) {
    boolean plain =
        args.length > 0
            && NAMES.contains(args[0])
            && Stream.of(args).skip(1).noneMatch(NAMES::contains);
    return plain
        ? List.of(command(parts(args[0], terminal), args.length > 1 ? args[1] : ""))
        : NAMES.stream().map(name -> command(parts(name, terminal), "")).toList();
  }

  /// Builds a command with the subcommand of this name, or with all if there is no such subcommand.
  private static CommandLine command(List<Object> parts, String subcommand) {
    List<Object> all =
        new ArrayList<>(CommandLine.getCommandMethods(parts.getFirst().getClass(), null));
    all.addAll(parts.subList(1, parts.size()));
    List<Object> named = all.stream().filter(each -> nameOf(each).equals(subcommand)).toList();
    var command = new CommandLine(parts.getFirst());
    (named.isEmpty() ? all : named).forEach(command::addSubcommand);
    return command;
  }

  private static String nameOf(Object subcommand) {
    if (subcommand instanceof Method method) {
      String name = method.getAnnotation(Command.class).name();
      return name.equals(CommandSpec.DEFAULT_COMMAND_NAME) ? method.getName() : name;
    }
    return subcommand.getClass().getAnnotation(Command.class).name();
  }

  /// A command, followed by those of its subcommands that are classes.
  private static List<Object> parts(String name, Terminal terminal) {
    return switch (name) {
      case "topics" ->
          List.of(
              new TopicsCommand(terminal),
              new TopicCopyCommand(terminal),
              new TrimCommand(terminal),
              new ProducersCommand(terminal));
      case "groups" -> List.of(new GroupsCommand(terminal), new ResetCommand(terminal));
      case "queues" ->
          List.of(
              new QueuesCommand(terminal),
              new SetCommand(terminal),
              new DeadCommand(terminal),
              new ResendCommand(terminal));
      case "cluster" ->
          List.of(
              new ClusterCommand(terminal),
              new StatusCommand(terminal),
              new ReplicateCommand(terminal),
              new FillCommand(terminal),
              new BalanceCommand(terminal),
              new DrainCommand(terminal),
              new ReplaceCommand(terminal),
              new RemoveCommand(terminal),
              new MovesCommand(terminal),
              new MoveDirCommand(terminal),
              new ReleasesCommand(terminal),
              new WaitCommand(terminal),
              new RestartCommand(terminal),
              new UpgradeCommand(terminal),
              new FinalizeCommand(terminal),
              new ElectCommand(terminal),
              new RecoverCommand(terminal),
              new RejoinCommand(terminal),
              new RebuildCommand(terminal),
              new TakeOverCommand(terminal));
      case "schemas" ->
          List.of(
              new SchemasCommand(terminal),
              new ExportCommand(terminal),
              new ImportCommand(terminal),
              new AdoptCommand(terminal));
      case "connect" ->
          List.of(
              new ConnectCommand(terminal),
              new ConnectAddCommand(terminal),
              new ConnectSetCommand(terminal),
              new ConnectUpgradeCommand(terminal),
              new ConnectPluginsCommand(terminal));
      case "import" ->
          List.of(new barnabas.tools.transfer.ImportCommand(terminal), new FinishCommand(terminal));
      case "backup" -> List.of(new BackupCommand(terminal));
      case "restore" -> List.of(new RestoreCommand(terminal));
      case "standby" -> StandbyCommand.parts(terminal);
      case "doctor" -> List.of(new DoctorCommand(terminal));
      case "bench" -> List.of(new BenchCommand(terminal));
      case "profiles" -> List.of(new ProfilesCommand(terminal));
      case "log" -> List.of(new LogCommand(terminal), new DumpCommand(terminal));
      case "produce" -> List.of(new ProduceCommand(terminal));
      case "consume" -> List.of(new ConsumeCommand(terminal));
      case "transactions" -> List.of(new TransactionsCommand(terminal));
      case "configs" -> List.of(new ConfigsCommand(terminal));
      case "quotas" -> List.of(new QuotasCommand(terminal));
      case "users" -> List.of(new UsersCommand(terminal));
      case "acls" -> List.of(new AclsCommand(terminal));
      case "sql" -> List.of(new SqlCommand(terminal));
      case "tables" ->
          List.of(
              new TablesCommand(terminal),
              new CreateTableCommand(terminal),
              new RewriteTableCommand(terminal),
              new VerifyTableCommand(terminal),
              new DeleteTableCommand(terminal));
      case "secure" -> List.of(new SecureCommand(terminal));
      case "completion" -> List.of(new CompletionCommand(terminal));
      case "start" -> List.of(new StartCommand());
      default -> throw new IllegalArgumentException("no such command: " + name);
    };
  }

  private CommandTree() {}
}
