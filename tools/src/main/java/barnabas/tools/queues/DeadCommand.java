package barnabas.tools.queues;

import barnabas.admin.queues.DeadLetter;
import barnabas.admin.queues.DeadLetterFilter;
import barnabas.admin.queues.DeadLetters;
import barnabas.admin.text.ToolFailure;
import barnabas.schemas.format.RecordDecoder;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.CommandSchemas;
import barnabas.tools.schemas.RegistryOptions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists a share group's dead letters.
@Command(
    name = "dead",
    description = "Lists a queue's dead letters, oldest first in each partition.",
    footer = {
      "  ./barnabas queues dead mailers --since 2h",
      "  ./barnabas queues dead mailers --reason rejected --json"
    })
public final class DeadCommand implements Runnable {
  private static final int TABLE_CHARACTERS_MAX = 60;

  private final Terminal terminal;

  @Mixin ConnectionOptions connecting = new ConnectionOptions();
  @Mixin FilterOptions selection = new FilterOptions();
  @Mixin RegistryOptions registry = new RegistryOptions();

  @Parameters(paramLabel = "QUEUE")
  String group = "";

  @Option(
      names = {"-n", "--count"},
      paramLabel = "N",
      description = "Stop after N letters (default: 100).")
  int count = 100;

  @Option(names = "--json", description = "As a JSON list.")
  boolean json;

  public DeadCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public void run() {
    if (count < 1) {
      throw ToolFailure.usage("--count: " + count + " is less than 1");
    }
    DeadLetterFilter filter = selection.filter();
    registry.check();
    var decoder =
        new RecordDecoder(new CommandSchemas("queues dead", registry, connecting, terminal));
    List<DeadLetter> letters = new ArrayList<>();
    try (var admin = connecting.admin()) {
      new DeadLetters(admin, group, decoder)
          .list(filter, () -> true, letter -> letters.add(letter) && letters.size() <= count);
    }
    var table =
        new Table(
            "ID",
            "TIME",
            "TOPIC",
            "PARTITION",
            "OFFSET",
            "ATTEMPTS",
            "REASON",
            "RESENT",
            "KEY",
            "VALUE",
            "OMITTED");
    for (DeadLetter each : letters.subList(0, Math.min(count, letters.size()))) {
      table.add(
          each.id(),
          Table.time(each.timestampMs(), json),
          each.topic(),
          each.partition(),
          each.offset(),
          each.attempts(),
          each.reason(),
          each.resent(),
          cut(each.key()),
          cut(each.value()),
          each.omitted());
    }
    table.print(terminal.out(), json, "no dead letters");
    if (letters.size() > count) {
      terminal.message("queues dead: there are more than " + count + "; --count lists more");
    }
  }

  private @Nullable String cut(@Nullable String text) {
    return json || text == null || text.codePointCount(0, text.length()) <= TABLE_CHARACTERS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TABLE_CHARACTERS_MAX - 1)) + "…";
  }
}
