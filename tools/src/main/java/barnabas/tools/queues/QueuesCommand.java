package barnabas.tools.queues;

import barnabas.admin.connection.Lookups;
import barnabas.admin.deletion.DeletionChecks;
import barnabas.admin.offsets.OffsetPlan;
import barnabas.admin.offsets.OffsetTarget;
import barnabas.admin.queues.QueueReport;
import barnabas.admin.queues.QueueReport.QueueCounts;
import barnabas.admin.queues.QueueSettings;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.QueueSetup;
import barnabas.client.TopicPartition;
import barnabas.tools.admin.OffsetOptions;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.ForceOption;
import barnabas.tools.connection.NewQueueOptions;
import barnabas.tools.connection.PartitionChoice;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Shows what waits in queues, and resets them.
@Command(
    name = "queues",
    addMethodSubcommands = false,
    description =
        "Sets up queues (share groups), shows what waits and fails, and resends dead letters.",
    footer = {
      "  ./barnabas queues set mailers --backoff 1s,10s,5m --dead-letters --from earliest",
      "  ./barnabas consume mails --queue mailers",
      "  ./barnabas queues describe mailers",
      "  ./barnabas queues dead mailers",
      "  ./barnabas queues resend mailers --all --execute"
    })
public record QueuesCommand(Terminal terminal) {
  private static final int RECORDS_MAX = 1_000;

  @Command(description = "Lists the queues.", footer = "  ./barnabas queues list --json")
  void list(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var admin = here.admin()) {
      var table =
          new Table(
              "QUEUE",
              "STATE",
              "TOPICS",
              "AVAILABLE",
              "ACQUIRED",
              "DELAYED",
              "BLOCKED",
              "GIVEN UP");
      for (QueueReport.QueueSummary queue : QueueReport.list(admin)) {
        Object topics = json ? queue.topics() : String.join(",", queue.topics());
        if (queue.counts() instanceof QueueCounts counts) {
          table.add(
              queue.id(),
              state(queue.state(), json),
              topics,
              available(counts),
              counts.acquired(),
              counts.delayed(),
              counts.blocked(),
              counts.archivedTotal());
        } else {
          table.add(queue.id(), state(queue.state(), json), topics, null, null, null, null, null);
        }
      }
      table.print(
          terminal.out(),
          json,
          "no queues; a queue appears when it is set, or when a share consumer joins it");
    }
  }

  @Command(
      description = "Shows what waits, who works on what, and what fails.",
      footer = {
        "  ./barnabas queues describe mailers",
        "  ./barnabas queues describe mailers --records 100 --json"
      })
  void describe(
      @Mixin ConnectionOptions here,
      @Parameters(paramLabel = "QUEUE") String group,
      @Option(
              names = "--records",
              paramLabel = "N",
              defaultValue = "10",
              description = "List up to N records that have failed or are scheduled (default: 10).")
          int records,
      @Option(names = "--json", description = "As a JSON object.") boolean json) {
    if (records < 0 || records > RECORDS_MAX) {
      throw ToolFailure.usage("--records: give 0 to " + RECORDS_MAX);
    }
    try (var admin = here.admin()) {
      QueueReport queue = QueueReport.of(admin, group, records);
      if (json) {
        terminal.println(Json.of(object(queue)));
        return;
      }
      QueueCounts total = queue.total();
      terminal.println(
          "%s  %s; accepted %d, failed attempts %d, given up %d"
              .formatted(
                  group,
                  state(queue.state(), false),
                  total.acceptedTotal(),
                  total.failedTotal(),
                  total.archivedTotal()));
      if (queue.settings() != null) {
        terminal.println(queue.settings().text());
      }
      partitions(queue, false).printSection(terminal.out());
      workers(queue, false).printSection(terminal.out());
      records(queue, false).printSection(terminal.out());
      queue.advice().forEach(line -> terminal.message("queues describe: " + line));
    }
  }

  @Command(
      description = {
        "Moves a queue without workers to other offsets, and forgets its retries there.",
        "Only shows what would be done, unless --execute is given."
      },
      footer = "  ./barnabas queues reset mailers --topic mails --to-time 2h --execute")
  void reset(
      @Mixin ConnectionOptions here,
      @Parameters(paramLabel = "QUEUE") String group,
      @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "The topic.")
          String topic,
      @Mixin PartitionChoice partitions,
      @Mixin NewQueueOptions newQueue,
      @ArgGroup(exclusive = true, multiplicity = "1") OffsetOptions offsets,
      @Option(names = "--execute", description = "Apply the change.") boolean execute) {
    OffsetTarget target = offsets.target();
    try (var admin = here.admin()) {
      SortedMap<TopicPartition, Long> before = new TreeMap<>();
      QueueReport.partitionsOf(admin, group)
          .forEach(
              each ->
                  before.put(
                      new TopicPartition(each.topic(), each.partition()), each.startOffset()));
      var plan =
          OffsetPlan.of(
              admin, Lookups.existingTopic(admin, topic), partitions::has, target, before);
      if (plan.moves().isEmpty()) {
        throw new ToolFailure("cannot reset " + group + ": no such partition or start offset");
      }
      newQueue.check(admin, group, List.of(topic));
      if (execute) {
        if (before.isEmpty()) {
          admin.<Boolean>change((one, reply) -> new QueueSetup(one).prepare(group, reply));
        }
        plan.resetQueue(admin, group);
      }
      var table = new Table("TOPIC", "PARTITION", "START OFFSET", "NEW START OFFSET");
      plan.moves()
          .forEach(one -> table.add(one.topic(), one.partition(), one.before(), one.after()));
      table.print(terminal.out());
      table.objects().forEach(terminal.out()::addResult);
      terminal.println(execute ? "done" : "nothing was changed; add --execute to do it");
    }
  }

  @Command(
      description =
          "Deletes a queue without workers, with its settings. Its topics and dead letters stay.",
      footer = "  ./barnabas queues delete mailers")
  void delete(
      @Mixin ChangeOptions here,
      @Mixin ForceOption force,
      @Parameters(paramLabel = "QUEUE") String group) {
    try (var admin = here.admin()) {
      if (!QueueReport.describe(admin, group).members().isEmpty()) {
        throw new ToolFailure(group + " has workers; stop them first");
      }
      force.check(terminal, here.dryRun, () -> DeletionChecks.againstGroupDeletion(admin, group));
      var settings = new TreeMap<String, @Nullable String>();
      QueueSettings.keysSet(admin, List.of(group))
          .getOrDefault(group, List.of())
          .forEach(key -> settings.put(key, null));
      admin.deleteGroup(group);
      if (!settings.isEmpty()) {
        admin.alterConfigs(ConfigAdmin.Resource.group(group), settings);
      }
      terminal.result("deleted " + group, Map.of("queue", group));
    }
  }

  private static String state(String state, boolean json) {
    return !json && state.equals(QueueReport.EMPTY) ? "no workers" : state;
  }

  private static Map<String, @Nullable Object> object(QueueReport queue) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("queue", queue.id());
    object.put("state", queue.state());
    object.put("accepted", queue.total().acceptedTotal());
    object.put("failedAttempts", queue.total().failedTotal());
    object.put("givenUp", queue.total().archivedTotal());
    object.put("partitions", partitions(queue, true).objects());
    object.put("workers", workers(queue, true).objects());
    object.put("records", records(queue, true).objects());
    object.put("advice", queue.advice());
    return object;
  }

  private static Table partitions(QueueReport queue, boolean json) {
    var table =
        new Table(
            "TOPIC",
            "PARTITION",
            "START OFFSET",
            "AVAILABLE",
            "ACQUIRED",
            "DELAYED",
            "BLOCKED",
            "ARCHIVING",
            "NEXT DUE");
    for (QueueReport.QueuePartitionCounts each : queue.partitions()) {
      QueueCounts counts = each.counts();
      table.add(
          each.topic(),
          each.partition(),
          each.startOffset(),
          available(counts),
          counts.acquired(),
          counts.delayed(),
          counts.blocked(),
          counts.archiving(),
          time(counts.nextDueMs(), json));
    }
    return table;
  }

  private static Table workers(QueueReport queue, boolean json) {
    var table = new Table("MEMBER", "CLIENT", "HOST", "RECORDS", "OLDEST", "SINCE");
    queue
        .workers()
        .forEach(
            each ->
                table.add(
                    each.id(),
                    each.clientId(),
                    each.host(),
                    each.records(),
                    each.oldest(),
                    time(each.sinceMs(), json)));
    return table;
  }

  private static Table records(QueueReport queue, boolean json) {
    var table =
        new Table("TOPIC", "PARTITION", "OFFSET", "STATE", "ATTEMPTS", "LAST FAILURE", "DUE");
    queue
        .records()
        .forEach(
            each ->
                table.add(
                    each.topic(),
                    each.partition(),
                    each.offset(),
                    each.state(),
                    each.attempts(),
                    each.lastFailure(),
                    time(each.dueMs(), json)));
    return table;
  }

  private static @Nullable Long available(QueueCounts counts) {
    return counts.incomplete() ? null : counts.available();
  }

  private static @Nullable Object time(@Nullable Long timeMs, boolean json) {
    return timeMs == null ? null : Table.time(timeMs, json);
  }
}
