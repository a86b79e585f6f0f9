package barnabas.tools;

import barnabas.metadata.config.NameSuggestion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Translates command lines in the syntax of Kafka's scripts, kcat and rpk. Equivalent options are
/// accepted; the others produce a hint. Barnabas's own options always take precedence.
final class CompatibleSyntax {

  /// Columns: command, the other tool's option, and its translation. `%s` stands for the option's
  /// value, an empty translation for the default behaviour, and a leading `!` marks a hint, whose
  /// option's value is not read. The first matching row applies.
  private static final String TABLE =
      """
      barnabas          | -C                      | !kcat's -C is './barnabas consume TOPIC'
      barnabas          | -P                      | !kcat's -P is './barnabas produce TOPIC'
      barnabas          | -G                      | !kcat's -G is './barnabas consume TOPIC --group GROUP'
      barnabas          | -L                      | !kcat's -L is './barnabas topics list' and './barnabas cluster describe'
      barnabas consume  | --topic                 | %s
      barnabas consume  | -t                      | %s
      barnabas consume  | --from-beginning        |
      barnabas consume  | -e                      |
      barnabas consume  | -q                      |
      barnabas consume  | -J                      | --json
      barnabas consume  | --max-messages          | --count=%s
      barnabas consume  | --num                   | --count=%s
      barnabas consume  | -c                      | --count=%s
      barnabas consume  | --offset                | --from=%s
      barnabas consume  | -o                      | --from=%s
      barnabas consume  | --partitions            | --partition=%s
      barnabas consume  | --timeout-ms            | !stops at the end of the topic by itself, unless --follow is given
      barnabas consume  | --formatter             | !--format TEXT or --json sets how records are printed
      barnabas produce  | --topic                 | %s
      barnabas produce  | -t                      | %s
      barnabas produce  | --compression-codec     | --compression=%s
      barnabas produce  | --request-required-acks | --property=acks=%s
      barnabas produce  | -Z                      | !--null TEXT sets the text that stands for null
      barnabas topics   | --topic                 | %s
      barnabas topics   | --replicas              | --replication-factor=%s
      barnabas topics   | -r                      | --replication-factor=%s
      barnabas topics   | -p                      | --partitions=%s
      barnabas topics   | -c                      | --config=%s
      barnabas topics   | --exclude-internal      |
      barnabas groups   | --group                 | %s
      barnabas groups   | --to-datetime           | --to-time=%s
      barnabas groups describe | --members        |
      barnabas groups describe | --offsets        |
      barnabas groups   | --verbose               |
      barnabas groups   | --all-groups            | !name each group; './barnabas groups list' shows them
      barnabas transactions | --transactional-id  | %s
      barnabas transactions | --transactionalId   | %s
      barnabas transactions | --broker-id         | !all brokers are asked; --topic TOPIC narrows the search
      barnabas configs  | --entity-type           | !--topic TOPIC, --broker ID or --group GROUP selects the resource
      barnabas configs  | --entity-name           | !--topic TOPIC, --broker ID or --group GROUP selects the resource
      barnabas configs  | --add-config            | !'./barnabas configs set' takes KEY=VALUE
      barnabas configs  | --delete-config         | !'./barnabas configs delete' takes KEY
      barnabas          | -F                      | --command-config=%s
      barnabas          | --brokers               | --bootstrap-server=%s
      barnabas          | --broker-list           | --bootstrap-server=%s
      barnabas          | --consumer-property     | --property=%s
      barnabas          | --producer-property     | --property=%s
      barnabas          | --command-property      | --property=%s
      barnabas          | --formatter-property    | --property=%s
      barnabas          | --reader-property       | --property=%s
      barnabas acls     | --allow-principal       | --user=%s
      barnabas acls     | --allow-host            | --host=%s
      barnabas acls     | --principal             | --user=%s
      barnabas acls     | --producer              | --role=producer
      barnabas acls     | --consumer              | --role=consumer
      barnabas acls     | --force                 |
      barnabas acls     | --deny-principal        | !use --user NAME --deny
      barnabas acls     | --resource-pattern-type | !use --topic-prefix or --group-prefix for prefixes
      barnabas users    | --password              | !others can see arguments; type it when asked, or give --password-file FILE
      barnabas          | --consumer.config       | --command-config=%s
      barnabas          | --producer.config       | --command-config=%s
      """;

  /// Other tools' names for commands.
  private static final Map<String, String> COMMANDS =
      Map.ofEntries(
          Map.entry("topic", "topics"),
          Map.entry("group", "groups"),
          Map.entry("config", "configs"),
          Map.entry("quota", "quotas"),
          Map.entry("acl", "acls"),
          Map.entry("user", "users"),
          Map.entry("schema", "schemas"),
          Map.entry("txn", "transactions"),
          Map.entry("ls", "list"),
          Map.entry("rm", "delete"),
          Map.entry("table", "tables"),
          Map.entry("queue", "queues"),
          Map.entry("profile", "profiles"),
          Map.entry("transaction", "transactions"),
          Map.entry("health", "status"),
          Map.entry("info", "describe"),
          Map.entry("metadata", "describe"),
          Map.entry("forceTerminateTransaction", "abort"),
          Map.entry("--reset-offsets", "reset"),
          Map.entry("--delete-offsets", "forget"));

  /// The subcommands that a verb stands for where a noun lacks it. The first that exists applies.
  private static final Map<String, List<String>> VERBS =
      Map.of(
          "create",
          List.of("add", "register", "set"),
          "add",
          List.of("create", "register", "set"),
          "delete",
          List.of("remove"),
          "remove",
          List.of("delete"),
          "describe",
          List.of("show", "list"),
          "show",
          List.of("describe", "list"),
          "list",
          List.of("describe"),
          "alter",
          List.of("set", "password"),
          "set",
          List.of("alter", "password"));

  /// The options that may also stand before a command, with their numbers of values.
  private static final Map<String, Integer> LEADING =
      Map.of(
          "-b",
          1,
          "--bootstrap-server",
          1,
          "--command-config",
          1,
          "--profile",
          1,
          "-X",
          1,
          "--property",
          1,
          "--json",
          0,
          "--dry-run",
          0);

  private final List<String> ours = new ArrayList<>();
  private final List<String> left;
  private CommandLine command;

  private CompatibleSyntax(CommandLine main, String[] args) {
    this.command = main;
    this.left = new ArrayList<>(Arrays.asList(args));
  }

  /// Translates a command line to Barnabas's syntax.
  ///
  /// @throws CommandLine.ParameterException with a hint if there is no equivalent
  static String[] translate(CommandLine main, String... args) {
    var line = new CompatibleSyntax(main, args);
    line.moveSubcommandFirst();
    while (!line.left.isEmpty()) {
      line.read(line.left.removeFirst());
    }
    return line.ours.toArray(String[]::new);
  }

  private void read(String word) {
    CommandSpec spec = command.getCommandSpec();
    CommandLine subcommand = subcommand(word);
    if (subcommand != null) {
      enter(subcommand);
      return;
    }
    if (!spec.subcommands().isEmpty() && (word.equals("help") || word.equals("version"))) {
      left.add("--" + word);
      return;
    }
    if (isInPlaceOfACommand(word) && (left.contains("--help") || left.contains("-h"))) {
      // The parser would print the help and ignore the word.
      throw new CommandLine.ParameterException(command, unknownCommand(command, word));
    }
    if (word.equals("--")) {
      ours.add(word);
      ours.addAll(left);
      left.clear();
      return;
    }
    if (word.equals("-f") && !left.isEmpty() && left.getFirst().indexOf('%') >= 0) {
      // With a format string, this is kcat's option; otherwise it means --follow.
      ours.add("--format=" + left.removeFirst());
      return;
    }
    int equals = word.startsWith("--") ? word.indexOf('=') : -1;
    String name = equals < 0 ? word : word.substring(0, equals);
    OptionSpec option = spec.findOption(name);
    String meaning = option == null && word.startsWith("-") ? meaning(name) : null;
    if (meaning == null) {
      ours.add(word);
      if (option != null && option.arity().max() > 0 && equals < 0 && !left.isEmpty()) {
        ours.add(left.removeFirst());
      }
    } else if (meaning.startsWith("!")) {
      throw new CommandLine.ParameterException(command, name + ": " + meaning.substring(1));

    } else if (!meaning.contains("%s")) {
      ours.addAll(meaning.isEmpty() ? List.of() : List.of(meaning));
    } else if (equals >= 0) {
      ours.add(meaning.replace("%s", word.substring(equals + 1)));
    } else if (left.isEmpty()) {
      throw new CommandLine.ParameterException(command, name + ": a value is missing");
    } else {
      ours.add(meaning.replace("%s", left.removeFirst()));
    }
  }

  /// Where the word may be an argument, such as a backup's folder, it is not taken for a synonym.
  private @Nullable CommandLine subcommand(String word) {
    String name = COMMANDS.getOrDefault(word, word);
    CommandSpec spec = command.getCommandSpec();
    List<String> synonyms =
        spec.positionalParameters().isEmpty() ? VERBS.getOrDefault(name, List.of()) : List.of();
    return Stream.concat(Stream.of(name), synonyms.stream())
        .filter(spec.subcommands()::containsKey)
        .findFirst()
        .map(spec.subcommands()::get)
        .orElse(null);
  }

  /// Turns `-b HOST topics` into `topics -b HOST`.
  private void moveSubcommandFirst() {
    int index = 0;
    while (index < left.size()
        && LEADING.get(left.get(index).replaceFirst("=.*", "")) instanceof Integer values) {
      index += left.get(index).contains("=") ? 1 : 1 + values;
    }
    if (index < left.size() && subcommand(left.get(index)) instanceof CommandLine next) {
      String option = left.getFirst().replaceFirst("=.*", "");
      if (!command.getCommandSpec().optionsMap().containsKey(option)
          || next.getCommandSpec().optionsMap().containsKey(option)) {
        left.addFirst(left.remove(index));
      }
    }
  }

  static String unknownCommand(CommandLine parent, String word) {
    Set<String> names = parent.getSubcommands().keySet();
    return "there is no command '%s'; the commands are %s%s"
        .formatted(word, String.join(", ", names), NameSuggestion.question(names, word));
  }

  private boolean isInPlaceOfACommand(String word) {
    CommandSpec spec = command.getCommandSpec();
    return !word.startsWith("-")
        && !spec.subcommands().isEmpty()
        && spec.positionalParameters().isEmpty()
        && (ours.isEmpty() || ours.getLast().equals(spec.name()));
  }

  /// Kafka's scripts select the action with an option, which may be in any position.
  private void enter(CommandLine entered) {
    command = entered;
    Map<String, CommandLine> deeper = entered.getSubcommands();
    if (!deeper.isEmpty() && !left.isEmpty() && left.getFirst().matches("consume|produce")) {
      // As in rpk topic consume.
      command = entered.getParent();
      return;
    }
    ours.add(entered.getCommandName());
    moveSubcommandFirst();
    if (!left.isEmpty() && subcommand(left.getFirst()) != null) {
      return;
    }
    for (String word : left) {
      String verb = COMMANDS.getOrDefault(word, word.replaceFirst("^--", ""));
      if (word.startsWith("--") && deeper.containsKey(verb)) {
        left.remove(word);
        left.addFirst(verb);
        return;
      }
    }
    CommandLine status = deeper.get("status");
    if (status != null && (left.isEmpty() || isOptionOf(status, left.getFirst()))) {
      left.addFirst("status");
    }
  }

  /// Whether a word is an option of a subcommand but not of the command itself.
  private boolean isOptionOf(CommandLine subcommand, String word) {
    String name = word.replaceFirst("=.*", "");
    return subcommand.getCommandSpec().optionsMap().containsKey(name)
        && command.getCommandSpec().findOption(name) == null;
  }

  private @Nullable String meaning(String option) {
    String path = command.getCommandSpec().qualifiedName().replace("./", "");
    for (String row : TABLE.split("\n")) {
      String[] cells = row.split("\\|", 3);
      String place = cells[0].strip();
      boolean here =
          path.equals(place)
              || path.startsWith(place + " ") && !cells[2].strip().startsWith("!kcat");
      if (here && cells[1].strip().equals(option)) {
        return cells[2].strip();
      }
    }
    return null;
  }
}
