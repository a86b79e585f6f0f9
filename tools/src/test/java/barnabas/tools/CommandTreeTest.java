package barnabas.tools;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.output.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Walks the command tree, and tests that all commands have the same verbs, units and options.
class CommandTreeTest {
  private static final CommandLine MAIN = Main.commands(Terminal.standard());
  private static final String READING =
      "list|describe|show|check|status|diff|who|verify|head|errors|inspect|dump|dead|producers|find-hanging|apis|disks|features|quorum|releases|wait|workers|export|doctor|drill|completion";

  @Test
  void everyCommandHasJson() {
    assertThat(lacking("--json")).containsExactlyInAnyOrder("completion", "secure");
  }

  @Test
  void everyChangeHasADryRun() {
    assertThat(lacking("--dry-run").filter(name -> !name.matches(READING)))
        .containsExactlyInAnyOrder("produce", "consume", "sql", "bench", "secure");
  }

  @Test
  void everyDryRunOptionWithTheStandardHelpTextHasTheMarksOutputAnnotation() {
    assertThat(all(MAIN).flatMap(one -> one.options().stream()))
        .filteredOn(one -> List.of(one.description()).contains(ChangeOptions.DRY_RUN_HELP))
        .isNotEmpty()
        .allMatch(CommonOptions::marksOutput);
  }

  @Test
  void aNounTakesAllSynonymsOfItsVerbs() {
    for (CommandSpec noun :
        all(MAIN).filter(one -> one.positionalParameters().isEmpty()).toList()) {
      for (List<String> verbs :
          List.of(
              List.of("create", "add"),
              List.of("delete", "remove", "rm"),
              List.of("alter", "set"),
              List.of("list", "ls", "describe", "show"))) {
        if (verbs.stream().anyMatch(noun.subcommands()::containsKey)) {
          for (String verb : verbs) {
            String line = noun.qualifiedName().replace("./barnabas ", "") + " " + verb;
            assertThat(List.of(CompatibleSyntax.translate(MAIN, line.split(" "))).getLast())
                .as(line)
                .isIn(noun.subcommands().keySet())
                .isIn(verbs);
          }
        }
      }
    }
  }

  @Test
  void noSizeOrDurationIsABareNumber() {
    assertThat(
            all(MAIN)
                .flatMap(one -> one.options().stream())
                .filter(
                    one ->
                        (one.longestName() + " " + one.paramLabel())
                            .matches(
                                "(?i).*\\b(bytes|size|seconds|days|ms|time|timeout|duration)\\b.*")))
        .isNotEmpty()
        .allMatch(one -> one.type() == String.class || one.converters().length > 0);
  }

  @Test
  void theLaunchersHelpNamesEveryCommand() throws IOException {
    String usage =
        Files.readString(Path.of("../packaging/launch.sh"))
            .replaceFirst("(?s).*\nusage\\(\\) \\{(.*?)\n}.*", "$1");

    assertThat(MAIN.getSubcommands().keySet())
        .allSatisfy(
            name -> assertThat(usage).containsPattern("(command |usage_of '?|\\|)" + name + "\\b"));
  }

  private static Stream<String> lacking(String option) {
    return all(MAIN)
        .filter(one -> CommonOptions.isRunnable(one) && one.findOption(option) == null)
        .map(CommandSpec::name);
  }

  private static Stream<CommandSpec> all(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec()),
        command.getSubcommands().values().stream().flatMap(CommandTreeTest::all));
  }
}
