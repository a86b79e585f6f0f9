package barnabas.tools.queues;

import barnabas.admin.connection.ToolLoop;
import barnabas.admin.connection.TransactionSender;
import barnabas.admin.queues.DeadLetterFilter;
import barnabas.admin.queues.DeadLetters;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ProducerSettings;
import barnabas.schemas.format.RecordDecoder;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.ForceOption;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.CommandSchemas;
import barnabas.tools.schemas.RegistryOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Sends a share group's dead letters to their partitions again.
@Command(
    name = "resend",
    description = {
      "Appends dead letters to their partitions again, as new records. It refuses if other groups read the topic.",
      "Only counts them, unless --execute is given."
    },
    footer = {
      "  ./barnabas queues resend mailers --all --execute",
      "  ./barnabas queues resend mailers --key customer-17 --execute"
    })
public final class ResendCommand implements Runnable {
  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();
  @Mixin FilterOptions selection = new FilterOptions();
  @Mixin RegistryOptions registry = new RegistryOptions();

  @Mixin ForceOption force = new ForceOption();

  @Parameters(paramLabel = "QUEUE")
  String group = "";

  @Option(names = "--all", description = "All that were not sent again before.")
  boolean all;

  @Option(names = "--execute", description = "Send them.")
  boolean execute;

  public ResendCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (all != selection.isEmpty()) {
      throw ToolFailure.usage("give either --all, or a filter such as --key or --since");
    }
    DeadLetterFilter filter = selection.filter();
    registry.check();
    var decoder =
        new RecordDecoder(new CommandSchemas("queues resend", registry, connecting, terminal));
    try (var admin = connecting.admin();
        ToolLoop loop = connecting.loop()) {
      var letters = new DeadLetters(admin, group, decoder);
      force.check(terminal, !execute, () -> letters.otherReaders(filter));
      if (!execute) {
        DeadLetters.Resent counted = letters.resend(filter, null);
        terminal.println(
            Counts.of(counted.sent(), "dead letter")
                + " would be sent again; add --execute to do it");
        skipped(counted).forEach(line -> terminal.message("queues resend: " + line));
        return;
      }
      ProducerSettings settings =
          connecting.settings(
              Map.of(
                  "transactional.id",
                  DeadLetters.transactionalId(group),
                  "allow.auto.create.topics",
                  "false",
                  // A record may have fitted into its topic only when it was compressed.
                  "compression.type",
                  "gzip",
                  "max.request.size",
                  Integer.toString(8 << 20)),
              ProducerSettings::of,
              ProducerSettings::unknownKeys);
      DeadLetters.Resent result;
      try (var sender = new TransactionSender(loop, settings, _ -> {})) {
        result = letters.resend(filter, sender);
      }
      terminal.println("sent " + Counts.of(result.sent(), "dead letter") + " again");
      List<String> skipped = skipped(result);
      if (!skipped.isEmpty()) {
        throw new ToolFailure(String.join("; ", skipped));
      }
    }
  }

  private static List<String> skipped(DeadLetters.Resent result) {
    List<String> skipped = new ArrayList<>();
    if (result.lost() > 0) {
      skipped.add(
          Counts.of(result.lost(), "dead letter")
              + " could not be sent: the partition was deleted, or a letter has no copy and its record can't be found");
    }
    if (result.foreign() > 0) {
      skipped.add(
          "skipped %s of topics that the queue does not read, or that were deleted; --topic sends those of one topic"
              .formatted(Counts.of(result.foreign(), "dead letter")));
    }
    if (result.refused() > 0) {
      skipped.add(
          "refused: %s, first %s"
              .formatted(Counts.of(result.refused(), "dead letter"), result.refusal()));
    }
    return skipped;
  }
}
