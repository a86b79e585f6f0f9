package barnabas.tools.admin;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.connection.MissingTopics;
import barnabas.admin.deletion.ConfigChange;
import barnabas.admin.deletion.DeletionChecks;
import barnabas.admin.deletion.PartitionAddition;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.ConfigAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.metadata.image.TierConfigs;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.ForceOption;
import barnabas.tools.connection.Units;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Lists, creates, describes, changes, copies and deletes topics.
@Command(
    name = "topics",
    addMethodSubcommands = false,
    description = "Lists, creates, describes, changes, copies and deletes topics.",
    footer = {
      "  ./barnabas topics list",
      "  ./barnabas topics create flights --partitions 4 --config retention.ms=-1",
      "  ./barnabas topics describe flights",
      "  ./barnabas topics alter flights --partitions 8 --config retention.ms=86400000",
      "  ./barnabas topics copy flights flights-v2 --partitions 2",
      "  ./barnabas topics delete flights"
    })
public record TopicsCommand(Terminal terminal) {

  private static final byte DYNAMIC_TOPIC_CONFIG = 1;

  @Command(
      description = "Lists the topics.",
      footer = {"  ./barnabas topics list", "  ./barnabas topics list --json | jq -r '.[].topic'"})
  void list(
      @Mixin ConnectionOptions here,
      @Option(names = "--internal", description = "Include internal topics.") boolean internal,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var admin = here.admin()) {
      Topology all = admin.ask((one, reply) -> one.describe(null, reply));
      var table = new Table("TOPIC", "PARTITIONS", "REPLICAS", "ID");
      for (Topology.Topic topic : all.topics().values()) {
        if (internal || !topic.internal()) {
          int replicas =
              topic.partitions().isEmpty() ? 0 : topic.partitions().getFirst().replicas().size();
          table.add(topic.name(), topic.partitions().size(), replicas, topic.id());
        }
      }
      table.print(terminal.out(), json);
    }
  }

  @Command(
      description = "Creates topics.",
      footer = {
        "  ./barnabas topics create flights --partitions 4 --config retention.ms=-1",
        "  ./barnabas topics create flights greetings --if-not-exists"
      })
  void create(
      @Mixin ChangeOptions here,
      @Parameters(paramLabel = "TOPIC", arity = "1..*") List<String> topics,
      @Option(
              names = "--partitions",
              paramLabel = "N",
              defaultValue = "-1",
              description = "The number of partitions (default: the broker's num.partitions).")
          int partitions,
      @Option(
              names = "--replication-factor",
              paramLabel = "N",
              defaultValue = "-1",
              description =
                  "Replicas per partition (default: the broker's default.replication.factor).")
          short replicationFactor,
      @Option(names = "--config", paramLabel = "KEY=VALUE", description = "A topic configuration.")
          @Nullable Map<String, String> configs,
      @Option(names = "--if-not-exists", description = "Do nothing if the topic exists.")
          boolean lenient) {
    Map<String, String> given = configs == null ? Map.of() : Units.plain(configs);
    atLeast("--partitions", partitions, 1);
    atLeast("--replication-factor", replicationFactor, 1);
    if (topics.stream().skip(1).anyMatch(name -> name.contains("="))) {
      throw ToolFailure.usage("each KEY=VALUE needs a --config of its own");
    }
    try (var admin = here.admin()) {
      List<String> refusals = new ArrayList<>();
      for (String topic : new LinkedHashSet<>(topics)) {
        try {
          createOne(admin, topic, partitions, replicationFactor, given, lenient);
        } catch (ToolFailure refusal) {
          refusals.add((topics.size() > 1 ? topic + ": " : "") + refusal.getMessage());
        }
      }
      if (!refusals.isEmpty()) {
        throw new ToolFailure(String.join("; ", refusals));
      }
    }
  }

  private void createOne(
      BlockingAdmin admin,
      String topic,
      int partitions,
      short replicationFactor,
      Map<String, String> configs,
      boolean lenient) {
    if (lenient && Lookups.topic(admin, topic) != null) {
      terminal.result(topic + " already exists", Map.of("topic", topic, "created", false));
      return;
    }
    CreateTopicsResponse.CreatableTopicResult made =
        admin.createTopic(topic, partitions, replicationFactor, configs);
    terminal.result(
        "created %s with %s".formatted(topic, Counts.partitions(made.numPartitions())),
        Map.of("topic", topic, "created", true, "partitions", made.numPartitions()));
  }

  @Command(
      description = "Shows a topic's partitions, its configuration overrides and a hot partition.",
      footer = {
        "  ./barnabas topics describe flights",
        "  ./barnabas topics describe flights --json"
      })
  void describe(
      @Mixin ConnectionOptions here,
      @Parameters(paramLabel = "TOPIC") String name,
      @Option(names = "--all-configs", description = "Include default values.") boolean all,
      @Option(names = "--json", description = "As a JSON object.") boolean json) {
    try (var admin = here.admin()) {
      Topology.Topic topic = Lookups.existingTopic(admin, name);
      Table partitions = partitions(admin, topic);
      Table configs =
          ConfigsCommand.table(admin, ConfigAdmin.Resource.topic(name), all, DYNAMIC_TOPIC_CONFIG);
      HotPartitionReport hot = HotPartitionReport.of(admin, topic);
      TierReport tier =
          configs.objects().stream().anyMatch(row -> row.containsValue(TierConfigs.ENABLE))
              ? TierReport.of(admin, name)
              : null;
      if (json) {
        var object = new LinkedHashMap<String, @Nullable Object>();
        object.put("topic", topic.name());
        object.put("id", topic.id());
        object.put("partitions", partitions.objects());
        object.put("configs", configs.objects());
        object.put("hotPartition", hot == null ? null : hot.object());
        object.put("remoteStorage", tier == null ? null : tier.object());
        terminal.println(Json.of(object));
        return;
      }
      terminal.out().printf("%s  %s%n%n", topic.name(), topic.id());
      partitions.print(terminal.out());
      if (tier != null) {
        tier.print(terminal.out());
      }
      configs.printSection(terminal.out());
      if (hot != null) {
        hot.print(terminal.out());
      }
    }
  }

  private static Table partitions(BlockingAdmin admin, Topology.Topic topic) {
    SortedMap<TopicPartition, Long> first =
        Lookups.offsets(admin, Lookups.online(topic), Admin.EARLIEST);
    SortedMap<TopicPartition, Long> end =
        Lookups.offsets(admin, Lookups.online(topic), Admin.LATEST);
    var partitions =
        new Table("PARTITION", "LEADER", "REPLICAS", "IN SYNC", "FIRST OFFSET", "END OFFSET");
    for (Topology.Partition one : topic.partitions()) {
      var key = new TopicPartition(topic.name(), one.index());
      partitions.add(
          one.index(),
          one.leaderId() == Topology.NO_LEADER ? null : one.leaderId(),
          one.replicas(),
          one.inSyncReplicas(),
          first.get(key),
          end.get(key));
    }
    return partitions;
  }

  @Command(
      description = "Adds partitions, sets configurations or resets them.",
      footer = {
        "  ./barnabas topics alter flights --partitions 8",
        "  ./barnabas topics alter flights --config retention.ms=86400000",
        "  ./barnabas topics alter flights --delete-config retention.ms"
      })
  void alter(
      @Mixin ChangeOptions here,
      @Mixin ForceOption force,
      @Parameters(paramLabel = "TOPIC") String topic,
      @Option(
              names = "--partitions",
              paramLabel = "N",
              description = "The new total number of partitions.")
          @Nullable Integer partitions,
      @Option(
              names = "--config",
              paramLabel = "KEY=VALUE",
              description = "Sets a topic configuration.")
          @Nullable Map<String, String> set,
      @Option(
              names = "--delete-config",
              paramLabel = "KEY",
              description = "Resets a topic configuration to its default.")
          @Nullable List<String> deleted) {
    SortedMap<String, @Nullable String> changes = ConfigsCommand.changes(set, deleted);
    if (partitions == null && changes.isEmpty()) {
      throw ToolFailure.usage("nothing to change: give --partitions, --config or --delete-config");
    }
    if (partitions != null) {
      atLeast("--partitions", partitions, 1);
    }
    try (var admin = here.admin()) {
      var resource = ConfigAdmin.Resource.topic(topic);
      PartitionAddition addition =
          partitions == null
              ? null
              : new PartitionAddition(admin, Lookups.existingTopic(admin, topic), partitions);
      force.check(
          terminal,
          here.dryRun,
          () ->
              Stream.of(
                      new ConfigChange(admin, resource, changes).losses(),
                      addition == null ? List.<String>of() : addition.reasons())
                  .flatMap(List::stream)
                  .toList());
      if (addition != null) {
        addPartitions(addition);
      }
      if (!changes.isEmpty()) {
        ConfigsCommand.alter(terminal, admin, resource, changes);
      }
    }
  }

  private void addPartitions(PartitionAddition addition) {
    String topic = addition.topic().name();
    addition.execute();
    terminal.result(
        topic + " has " + Counts.partitions(addition.total()),
        Map.of("topic", topic, "partitions", addition.total()));
  }

  @Command(
      description = "Deletes topics with all their records.",
      footer = "  ./barnabas topics delete flights greetings")
  void delete(
      @Mixin ChangeOptions here,
      @Mixin ForceOption force,
      @Parameters(paramLabel = "TOPIC", arity = "1..*") List<String> topics) {
    try (var admin = here.admin()) {
      Topology known = admin.ask((one, reply) -> one.describe(topics, reply));
      List<String> absent =
          topics.stream().filter(name -> MissingTopics.isAbsent(known, name)).distinct().toList();
      force.check(
          terminal,
          here.dryRun,
          () ->
              DeletionChecks.of(
                      admin,
                      known.topics().values().stream()
                          .filter(
                              topic ->
                                  topics.contains(topic.name()) && topic.error() == ErrorCode.NONE))
                  .flatMap(each -> each.againstDeletion().stream())
                  .toList());
      for (String topic : new LinkedHashSet<>(topics)) {
        if (absent.contains(topic)) {
          continue;
        }
        if (here.dryRun) {
          Lookups.existingTopic(admin, topic);
        }
        admin.deleteTopic(topic);
        terminal.result("deleted " + topic, Map.of("topic", topic));
      }
      if (!absent.isEmpty()) {
        String suggestion = MissingTopics.suggestion(admin.topicsToSuggest(), absent.getLast());
        throw new ToolFailure(
            "there is no such topic: "
                + String.join(", ", absent)
                + (suggestion.isEmpty()
                    ? "; './barnabas topics list' shows the topics"
                    : suggestion));
      }
    }
  }

  /// @param value -1 where nothing was given
  private static void atLeast(String option, int value, int lowest) {
    if (value != -1 && value < lowest) {
      throw ToolFailure.usage("%s: %d is less than %d".formatted(option, value, lowest));
    }
  }
}
