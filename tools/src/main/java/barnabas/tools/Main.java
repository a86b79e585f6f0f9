package barnabas.tools;

import barnabas.admin.text.ToolFailure;
import barnabas.connect.PrintableText;
import barnabas.host.node.Release;
import barnabas.metadata.config.NameSuggestion;
import barnabas.process.PasswordOptions;
import barnabas.tools.output.Json;
import barnabas.tools.output.MessageStreams;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.Remedies;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;

/// Entry point of the command line. Runs a command, and turns failures into exit codes.
@Command(
    name = "./barnabas",
    description = "Works with a Barnabas broker, or any other that speaks the Kafka protocol.",
    footerHeading = "%n",
    footer = {
      "Exit codes: 0 success, 1 request failed or broker unreachable, 2 usage error.",
      "Each command has --help with examples."
    })
public final class Main {

  /// Wide enough for every example, since a wrapped example cannot be copied.
  private static final int HELP_COLUMNS = 110;

  /// Java's replacement for bytes that are not UTF-8. An argument that contains it is rejected,
  /// since it is not the text that the user typed.
  private static final char UNREADABLE = '\uFFFD';

  private static final String VERSION = "Barnabas " + Release.RUNNING.name();

  public static void main(String[] args) {
    PasswordOptions.apply();
    // Commands print their own messages; the modules below them log only errors.
    System.setProperty("barnabas.logging.level", "error");
    System.exit(run(Terminal.standard(), args));
  }

  public static int run(Terminal terminal, String... args) {
    for (String argument : args) {
      if (argument.indexOf(UNREADABLE) >= 0) {
        terminal.message("barnabas: the argument '" + argument + "' is not in UTF-8");
        return ToolFailure.USAGE;
      }
    }
    CommandLine commands = commands(terminal, args);
    int code;
    try {
      code = commands.execute(CompatibleSyntax.translate(commands, args));
    } catch (CommandLine.ParameterException hint) {
      printError(hint.getCommandLine(), hint.getMessage() + seeHelp(hint.getCommandLine()));
      code = ToolFailure.USAGE;
    } catch (OutOfMemoryError e) {
      terminal.message(
          "barnabas: out of memory (%s); give the command more, as with BARNABAS_OPTS=-Xmx4g"
              .formatted(e.getMessage()));
      code = ToolFailure.REFUSED;
    }
    commands.getOut().flush();
    String trouble = terminal.out().writeError();
    if (trouble != null) {
      terminal.message("barnabas: the results can't be written: " + trouble);
      return ToolFailure.REFUSED;
    }
    return code;
  }

  /// Builds the commands that these arguments need; all of them without arguments.
  static CommandLine commands(Terminal terminal, String... args) {
    var main = new CommandLine(new Main());
    CommandTree.needed(terminal, args).forEach(main::addSubcommand);
    addHelp(main);
    return main.setExecutionExceptionHandler((problem, command, _) -> failed(problem, command))
        .setParameterExceptionHandler((problem, _) -> misused(problem))
        .setExecutionStrategy(given -> execute(given, terminal))
        .setOut(MessageStreams.help(terminal.out()))
        .setErr(MessageStreams.help(terminal.err()))
        .setAbbreviatedOptionsAllowed(false)
        .setUsageHelpWidth(HELP_COLUMNS);
  }

  private static int execute(CommandLine.ParseResult given, Terminal terminal) {
    if (given.isVersionHelpRequested() && given.originalArgs().contains(CommonOptions.JSON)) {
      terminal.println(Json.of(Map.of("version", Release.RUNNING.name())));
      return 0;
    }
    return CommonOptions.execute(given, terminal);
  }

  /// Gives a command and its subcommands `--help` and `--version`. A command's `footer` lists its
  /// examples, unless it has a heading of its own.
  private static void addHelp(CommandLine command) {
    CommandSpec spec = command.getCommandSpec().version(VERSION);
    spec.addMixin("help", CommandSpec.forAnnotatedObject(new HelpOptions()));
    CommonOptions.addTo(spec);
    UsageMessageSpec usage = spec.usageMessage();
    if (usage.footerHeading().isEmpty()) {
      usage.footerHeading("%nExamples:%n");
    }
    if (!spec.subcommands().isEmpty() && !(spec.userObject() instanceof Callable)) {
      usage.synopsisSubcommandLabel("COMMAND");
    }
    command.getSubcommands().values().forEach(Main::addHelp);
  }

  private static int failed(Exception problem, CommandLine command) throws Exception {
    if (problem instanceof ToolFailure failure) {
      String help = failure.exitCode() == ToolFailure.USAGE ? seeHelp(command) : "";
      printError(command, Remedies.explain(failure) + help);
      return failure.exitCode();
    }
    if (problem instanceof UncheckedIOException
        && problem.getCause() instanceof IOException cause) {
      return failed(cause, command);
    }
    if (problem instanceof IOException unreadable) {
      printError(command, message(unreadable));
      return ToolFailure.REFUSED;
    }
    // A client's loop reports it as the cause of another exception.
    if (problem.getCause() instanceof OutOfMemoryError cause) {
      throw cause;
    }
    throw problem;
  }

  /// The message of these exceptions is only a path.
  private static String message(IOException problem) {
    return switch (problem) {
      case NoSuchFileException missing -> "there is no file or folder " + missing.getFile();
      case AccessDeniedException denied -> denied.getFile() + ": permission denied for this user";
      case FileAlreadyExistsException taken -> taken.getFile() + " already exists";
      default -> "%s (%s)".formatted(problem.getMessage(), problem.getClass().getSimpleName());
    };
  }

  private static int misused(CommandLine.ParameterException problem) {
    CommandLine command = problem.getCommandLine();
    printError(command, message(problem, command) + seeHelp(command));
    return ToolFailure.USAGE;
  }

  private static String message(CommandLine.ParameterException problem, CommandLine command) {
    String choices = String.join(", ", command.getSubcommands().keySet());
    // The value of an unknown option is parsed as a parameter, which may fail first.
    var skipped =
        new CommandLine.UnmatchedArgumentException(command, command.getUnmatchedArguments());
    var cause = skipped.isUnknownOption() ? skipped : problem;
    if (cause instanceof CommandLine.UnmatchedArgumentException unmatched) {
      String word = unmatched.getUnmatched().getFirst();
      if (unmatched.isUnknownOption()) {
        return "there is no option '%s'%s"
            .formatted(word, NameSuggestion.question(options(command), word));
      }
      return choices.isEmpty()
          ? "'%s' is one argument too many".formatted(word)
          : CompatibleSyntax.unknownCommand(command, word);
    }
    if (!choices.isEmpty() && problem.getArgSpec() == null) {
      return "a command is missing: " + choices;
    }
    return String.valueOf(problem.getMessage())
        .replaceFirst(
            "^Value for option .* should be in KEY=VALUE format but was (.*)$",
            "'$1' is not KEY=VALUE")
        .replaceFirst("^Error: ", "");
  }

  private static List<String> options(CommandLine command) {
    return command.getCommandSpec().options().stream().map(OptionSpec::longestName).toList();
  }

  private static void printError(CommandLine command, String line) {
    String name = command.getCommandSpec().qualifiedName().replace("./", "");
    command.getErr().println(name + ": " + PrintableText.line(line.replaceAll("\\s*\\R\\s*", " ")));
  }

  private static String seeHelp(CommandLine command) {
    return " (see '" + command.getCommandSpec().qualifiedName() + " --help')";
  }

  /// Like picocli's standard options, which can't be added to a method's command afterwards.
  static final class HelpOptions {
    @Option(
        names = {"-h", "--help"},
        usageHelp = true,
        description = "Show this help message and exit.")
    boolean help;

    @Option(
        names = {"-V", "--version"},
        versionHelp = true,
        description = "Print version information and exit.")
    boolean version;
  }
}
