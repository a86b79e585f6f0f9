package barnabas.tools;

import static barnabas.tools.connection.ChangeOptions.DRY_RUN;

import barnabas.tools.connection.MarksOutput;
import barnabas.tools.output.Terminal;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/// Adds `--json` to the commands that have no JSON of their own, and `--dry-run` to those that wait
/// for `--execute`. Runs a command with the output that these options ask for.
final class CommonOptions {
  static final String JSON = "--json";
  private static final String EXECUTE = "--execute";

  /// Their output is a shell script, or a broker's log.
  private static final Set<String> WITHOUT_JSON = Set.of("completion", "secure");

  static void addTo(CommandSpec command) {
    if (isRunnable(command)
        && command.findOption(JSON) == null
        && !WITHOUT_JSON.contains(command.name())) {
      addFlag(command, JSON, "As a JSON object.");
    }
    if (waitsForExecute(command) && command.findOption(DRY_RUN) == null) {
      addFlag(command, DRY_RUN, "Change nothing, as without --execute.");
    }
  }

  static boolean isRunnable(CommandSpec command) {
    Object code = command.userObject();
    return code instanceof Method || code instanceof Runnable || code instanceof Callable;
  }

  static int execute(ParseResult all, Terminal terminal) {
    if (CommandLine.executeHelpRequest(all) instanceof Integer code) {
      return code;
    }
    ParseResult given = last(all);
    CommandSpec command = given.commandSpec();
    boolean dryRun = given.matchedOptionValue(DRY_RUN, false);
    boolean json = given.matchedOptionValue(JSON, false);
    if (dryRun && given.hasMatchedOption(EXECUTE)) {
      throw new ParameterException(command.commandLine(), "--dry-run, --execute: give one of them");
    }
    if (!json || !command.mixins().containsKey(JSON)) {
      if (dryRun && !json && marksOutput(command.findOption(DRY_RUN))) {
        terminal.out().markDryRun();
      }
      return new CommandLine.RunLast().execute(all);
    }
    terminal
        .out()
        .beginJson(command.qualifiedName().replaceFirst("\\S+ ", ""), dryRun || isPlan(given));
    int code = -1;
    try {
      code = new CommandLine.RunLast().execute(all);
      return code;
    } finally {
      terminal.out().endJson(code == 0);
    }
  }

  static boolean marksOutput(OptionSpec dryRun) {
    return dryRun.userObject() instanceof AnnotatedElement declaration
        && declaration.getAnnotation(MarksOutput.class) != null;
  }

  /// Whether `--execute` is needed and missing. Preferred elections and feature levels need none.
  private static boolean isPlan(ParseResult given) {
    return waitsForExecute(given.commandSpec())
        && !given.matchedOptionValue(EXECUTE, false)
        && switch (given.commandSpec().name()) {
          case "elect" -> given.hasMatchedOption("--unclean");
          case "upgrade" -> !given.hasMatchedPositional(0);
          default -> true;
        };
  }

  /// The subcommand that runs. It would not see an option of its parent.
  private static ParseResult last(ParseResult given) {
    if (!given.hasSubcommand()) {
      return given;
    }
    if (given.hasMatchedOption(DRY_RUN) || given.hasMatchedOption(JSON)) {
      throw new ParameterException(
          given.subcommand().commandSpec().commandLine(),
          "give --dry-run and --json after the subcommand");
    }
    return last(given.subcommand());
  }

  private static boolean waitsForExecute(CommandSpec command) {
    return command.findOption(EXECUTE) instanceof OptionSpec option
        && option.type() == boolean.class;
  }

  private static void addFlag(CommandSpec command, String name, String description) {
    command.addMixin(
        name,
        CommandSpec.create()
            .addOption(
                OptionSpec.builder(name).type(boolean.class).description(description).build()));
  }

  private CommonOptions() {}
}
