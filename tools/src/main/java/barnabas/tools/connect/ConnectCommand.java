package barnabas.tools.connect;

import barnabas.tools.connect.ConnectWorkers.Worker;
import barnabas.tools.connect.ConnectorStatus.Part;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists, describes, pauses, resumes, restarts and removes connectors.
@Command(
    name = "connect",
    addMethodSubcommands = false,
    description = "Moves data between topics and other systems, with Kafka Connect.",
    footer = {
      "  ./barnabas connect add postgres --file shop.properties",
      "  ./barnabas connect list"
    })
public record ConnectCommand(Terminal terminal) {
  private static final long CHANGE_MS_MAX = 60_000;

  @Command(
      description = "Shows the connectors: state, records a second, lag, and why one has failed.",
      footer = "  ./barnabas connect list --json")
  void list(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var workers = new ConnectWorkers(here, terminal)) {
      table(ConnectorStatus.all(workers.running()))
          .print(terminal.out(), json, "there are no connectors");
    }
  }

  @Command(
      description = "Shows a connector with its tasks and its settings, without secrets.",
      footer = "  ./barnabas connect describe postgres")
  void describe(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON object.") boolean json,
      @Parameters(paramLabel = "NAME", description = "The connector.") String name) {
    try (var workers = new ConnectWorkers(here, terminal)) {
      Map<String, String> settings = workers.any().get(ConnectRest.path(name) + "/config").texts();
      List<ConnectRest> rests = workers.running();
      ConnectorStatus facts =
          workers.await(
              name + " is looked up", CHANGE_MS_MAX, () -> ConnectorStatus.of(rests, name));
      Table summary = table(List.of(facts));
      Table parts = parts(facts);
      if (json) {
        Map<String, @Nullable Object> all = new LinkedHashMap<>(summary.objects().getFirst());
        all.put("parts", parts.objects());
        all.put("settings", ConnectorSettings.shown(settings));
        terminal.println(Json.of(all));
      } else {
        summary.print(terminal.out());
        terminal.out().println();
        parts.print(terminal.out());
        terminal.out().println();
        ConnectorSettings.print(settings, terminal);
      }
    }
  }

  @Command(description = "Pauses a connector.", footer = "  ./barnabas connect pause postgres")
  void pause(
      @Mixin ChangeOptions here,
      @Parameters(paramLabel = "NAME", description = "The connector.") String name) {
    changeState(here, "PUT", name, "/pause", "paused", "RUNNING", "STOPPED");
  }

  @Command(
      description = "Resumes a paused or stopped connector.",
      footer = "  ./barnabas connect resume postgres")
  void resume(
      @Mixin ChangeOptions here,
      @Parameters(paramLabel = "NAME", description = "The connector.") String name) {
    changeState(here, "PUT", name, "/resume", "resumed", "PAUSED", "STOPPED");
  }

  @Command(
      description = "Restarts a connector and its tasks now. They read their secrets again.",
      footer = "  ./barnabas connect restart postgres")
  void restart(
      @Mixin ChangeOptions here,
      @Parameters(paramLabel = "NAME", description = "The connector.") String name) {
    changeState(here, "POST", name, "/restart?includeTasks=true", "restarted");
  }

  @Command(
      description = "Removes a connector. Its offsets stay, for add --resume.",
      footer = "  ./barnabas connect remove postgres --reset-offsets")
  void remove(
      @Mixin ChangeOptions here,
      @Option(names = "--reset-offsets", description = "Deletes its offsets too.") boolean reset,
      @Parameters(paramLabel = "NAME", description = "The connector.") String name) {
    try (var workers = new ConnectWorkers(here, terminal)) {
      ConnectRest rest = workers.any();
      String path = ConnectRest.path(name);
      List<String> leftovers =
          ConnectorLeftovers.of(rest.get(path + "/config").texts(), name, !reset);
      if (reset && !here.dryRun) {
        rest.send("PUT", path + "/stop", null);
        ConnectorStateWait.settled(workers, name, "RUNNING", "PAUSED");
        rest.send("DELETE", path + "/offsets", null);
      }
      if (!here.dryRun) {
        rest.send("DELETE", path, null);
      }
      terminal.println("removed " + name + (reset ? " and its offsets" : ""));
      terminal.out().flush();
      leftovers.forEach(line -> terminal.message("connect: " + line));
      if (rest.get("/connectors").elements().isEmpty()) {
        terminal.message(
            "connect: the workers stop after the last './barnabas connect plugins remove'");
      }
    }
  }

  @Command(
      description = "Shows the worker of each broker, and the address of its REST API.",
      footer = "  ./barnabas connect workers")
  void workers(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var workers = new ConnectWorkers(here, terminal)) {
      var table = new Table("NODE", "STATE", "URL", "PID", "REASON");
      for (Worker one : workers.all()) {
        table.add(
            one.node(),
            one.reported().state(),
            Table.orNull(one.reported().url()),
            one.reported().pid() < 0 ? null : one.reported().pid(),
            Table.orNull(one.reported().reason()));
      }
      table.print(terminal.out(), json);
    }
  }

  /// @param left the states that the action should end
  private void changeState(
      ChangeOptions here, String method, String name, String action, String done, String... left) {
    try (var workers = new ConnectWorkers(here, terminal)) {
      if (here.dryRun) {
        workers.any().get(ConnectRest.path(name) + "/config");
        terminal.println(done + " " + name);
        return;
      }
      workers.any().send(method, ConnectRest.path(name) + action, null);
      ConnectorStateWait.await(workers, name, done, terminal, left);
    }
  }

  private static Table table(List<ConnectorStatus> connectors) {
    var table =
        new Table(
            "NAME",
            "TYPE",
            "VERSION",
            "STATE",
            "TASKS",
            "RECORDS",
            "RATE",
            "LAG",
            "LAG MS",
            "DEAD LETTERS",
            "RESTARTS",
            "REASON");
    for (ConnectorStatus one : connectors) {
      table.add(
          one.name(),
          one.text("type"),
          Table.orNull(one.text("version")),
          one.state(),
          one.tasks().size(),
          Math.round(one.sum(Part::records)),
          Table.rate(one.sum(Part::rate)),
          one.number("lag"),
          one.number("lagMs"),
          one.number("deadLetters"),
          Math.round(one.sum(Part::restarts)),
          Table.orNull(one.reason()));
    }
    return table;
  }

  private static Table parts(ConnectorStatus facts) {
    var table = new Table("TASK", "STATE", "WORKER", "RECORDS", "RATE", "RESTARTS", "REASON");
    for (Part part : facts.parts()) {
      table.add(
          part.task() < 0 ? null : part.task(),
          part.state(),
          Table.orNull(part.worker()),
          part.records(),
          Table.rate(part.rate()),
          part.restarts(),
          Table.orNull(part.reason()));
    }
    return table;
  }
}
