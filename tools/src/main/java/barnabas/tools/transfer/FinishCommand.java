package barnabas.tools.transfer;

import barnabas.admin.text.Times;
import barnabas.copy.imports.ImportContext;
import barnabas.copy.imports.ImportFinish;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.MarksOutput;
import barnabas.tools.output.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Ends an import: copies the rest, and opens the topics to producers.
@Command(
    name = "finish",
    description = {
      "Copies the last records and offsets, and opens the imported topics to producers.",
      "It refuses while the source is written to, or has open transactions."
    },
    footer = {
      "  ./barnabas import finish --from kafka:9092",
      "  ./barnabas import finish --from kafka:9092 --topics 'orders*'"
    })
public final class FinishCommand implements Runnable {
  private final Terminal terminal;

  @Mixin ImportOptions options = new ImportOptions();

  @Mixin CopyOptions.Expired expired = new CopyOptions.Expired();

  @Option(
      names = "--quiet-time",
      paramLabel = "DURATION",
      description = "For how long nothing may be written to the source (default: 5s).")
  String quietTime = "5s";

  @Option(
      names = "--allow-redelivery",
      description = "Also if queues would get records again that they have finished.")
  boolean allowsRedelivery;

  @Option(
      names = "--allow-repeats",
      description = "Also if groups still run at the source, and would read records again here.")
  boolean allowsRepeats;

  @Option(
      names = "--allow-incomplete",
      description = "Also if groups or records of the source may be missing here.")
  boolean allowsIncomplete;

  @MarksOutput
  @Option(names = ChangeOptions.DRY_RUN, description = ChangeOptions.DRY_RUN_HELP)
  boolean dryRun;

  public FinishCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    long quietMs = Times.spanMs("--quiet-time: ", quietTime);
    try (ImportContext context =
        options.connect(terminal, new TerminalReport(terminal, "import"))) {
      new ImportFinish(
              options.acls.value(),
              options.kept.value(),
              expired.value(),
              allowsRedelivery,
              allowsRepeats,
              allowsIncomplete)
          .run(context, quietMs, dryRun);
    }
  }
}
