package barnabas.tools.cluster;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.facts.QuorumSnapshot;
import barnabas.client.Topology;
import barnabas.tools.connection.ChangeOptions;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.connection.NodeChanges;
import barnabas.tools.output.Json;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.DescribeLogDirsResponse;
import barnabas.wire.DescribeQuorumResponse;
import barnabas.wire.ErrorCode;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Describes brokers, log directories, APIs, features and the quorum, and changes cluster
/// membership.
@Command(
    name = "cluster",
    addMethodSubcommands = false,
    description = "Shows cluster health, moves replicas and manages nodes.",
    footer = {
      "  ./barnabas cluster",
      "  ./barnabas cluster elect",
      "  ./barnabas cluster fill 4",
      "  ./barnabas cluster describe",
      "  ./barnabas cluster apis",
      "  ./barnabas cluster features",
      "  ./barnabas cluster quorum",
      "  ./barnabas cluster disks --topic flights"
    })
public record ClusterCommand(Terminal terminal) {

  @Command(
      description = "Shows the cluster's id and its brokers.",
      footer = "  ./barnabas cluster describe --json")
  void describe(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON object.") boolean json) {
    try (var admin = here.admin()) {
      Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
      var table = new Table("BROKER", "HOST", "PORT", "RACK", "CONTROLLER");
      for (Topology.Broker broker : cluster.brokers().values()) {
        boolean controls = broker.id() == cluster.controllerId();
        table.add(
            broker.id(),
            broker.address().host(),
            broker.address().port(),
            broker.rack(),
            json ? (Object) controls : controls ? "yes" : "no");
      }
      if (json) {
        var object = new LinkedHashMap<String, @Nullable Object>();
        object.put("cluster", cluster.clusterId());
        object.put("controller", cluster.controllerId());
        object.put("brokers", table.objects());
        terminal.println(Json.of(object));
        return;
      }
      terminal.out().printf("cluster %s%n%n", cluster.clusterId());
      table.print(terminal.out());
    }
  }

  @Command(
      description = "Shows the space in each log directory, and its partitions.",
      footer = {
        "  ./barnabas cluster disks",
        "  ./barnabas cluster disks --broker 1 --topic flights --json"
      })
  void disks(
      @Mixin ConnectionOptions here,
      @Option(
              names = "--broker",
              paramLabel = "ID",
              description = "Only this broker. May be repeated.")
          @Nullable List<Integer> brokers,
      @Option(
              names = "--topic",
              paramLabel = "TOPIC",
              description = "Only this one. May be repeated.")
          @Nullable List<String> topics,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var admin = here.admin()) {
      Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
      Collection<Integer> asked = brokers == null ? cluster.brokers().keySet() : brokers;
      var disks = new Table("BROKER", "DIRECTORY", "STATE", "USABLE", "TOTAL");
      var partitions = new Table("BROKER", "DIRECTORY", "TOPIC", "PARTITION", "BYTES");
      for (int broker : asked) {
        List<DescribeLogDirsResponse.DescribeLogDirsResult> found =
            admin.ask((one, reply) -> one.brokers().logDirs(broker, reply));
        for (DescribeLogDirsResponse.DescribeLogDirsResult disk : found) {
          ErrorCode code = ErrorCode.of(disk.errorCode());
          disks.add(
              broker,
              disk.logDir(),
              code == ErrorCode.NONE ? "online" : code.name(),
              size(disk.usableBytes()),
              size(disk.totalBytes()));
          add(partitions, broker, disk, topics);
        }
      }
      if (!json) {
        disks.print(terminal.out());
        terminal.out().println();
      }
      partitions.print(terminal.out(), json);
    }
  }

  private static void add(
      Table table,
      int broker,
      DescribeLogDirsResponse.DescribeLogDirsResult disk,
      @Nullable List<String> topics) {
    for (DescribeLogDirsResponse.DescribeLogDirsTopic topic : disk.topics()) {
      if (topics == null ? topic.name().startsWith("__") : !topics.contains(topic.name())) {
        continue;
      }
      for (DescribeLogDirsResponse.DescribeLogDirsPartition one : topic.partitions()) {
        table.add(broker, disk.logDir(), topic.name(), one.partitionIndex(), one.partitionSize());
      }
    }
  }

  @Command(
      description = "Shows which APIs a broker serves, and in which versions.",
      footer = {"  ./barnabas cluster apis", "  ./barnabas cluster apis --broker 1 --json"})
  void apis(
      @Mixin ConnectionOptions here,
      @Option(
              names = "--broker",
              paramLabel = "ID",
              description = "The broker to query (default: any).")
          @Nullable Integer broker,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var admin = here.admin()) {
      var table = new Table("API", "KEY", "LOWEST", "HIGHEST");
      served(admin, broker).apiKeys().stream()
          .sorted(Comparator.comparingInt(ApiVersionsResponse.ApiVersion::apiKey))
          .forEach(
              one ->
                  table.add(
                      apiName(one.apiKey()), one.apiKey(), one.minVersion(), one.maxVersion()));
      table.print(terminal.out(), json);
    }
  }

  @Command(
      description = "Shows the features of the cluster and their levels.",
      footer = "  ./barnabas cluster features")
  void features(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON list.") boolean json) {
    try (var admin = here.admin()) {
      ApiVersionsResponse served = served(admin, null);
      var levels = new TreeMap<String, Integer>();
      served
          .finalizedFeatures()
          .forEach(one -> levels.put(one.name(), (int) one.maxVersionLevel()));
      var table = new Table("FEATURE", "LEVEL", "LOWEST", "HIGHEST");
      served.supportedFeatures().stream()
          .sorted(Comparator.comparing(ApiVersionsResponse.SupportedFeatureKey::name))
          .forEach(
              one ->
                  table.add(
                      one.name(), levels.get(one.name()), one.minVersion(), one.maxVersion()));
      table.print(terminal.out(), json);
    }
  }

  @Command(
      description = "Shows the voters of the metadata log, and their replication progress.",
      footer = "  ./barnabas cluster quorum")
  void quorum(
      @Mixin ConnectionOptions here,
      @Option(names = "--json", description = "As a JSON object.") boolean json) {
    try (var admin = here.admin()) {
      QuorumSnapshot facts = QuorumSnapshot.withLeader(admin);
      DescribeQuorumResponse.PartitionData quorum = facts.log();
      var table = new Table("NODE", "ROLE", "END OFFSET", "BEHIND", "CAUGHT UP AT");
      for (DescribeQuorumResponse.ReplicaState one : quorum.currentVoters()) {
        add(table, facts, one, one.replicaId() == quorum.leaderId() ? "leader" : "voter", json);
      }
      quorum.observers().forEach(one -> add(table, facts, one, "observer", json));
      if (json) {
        var object = new LinkedHashMap<String, @Nullable Object>();
        object.put("leader", quorum.leaderId());
        object.put("epoch", quorum.leaderEpoch());
        object.put("highWatermark", quorum.highWatermark());
        object.put("nodes", table.objects());
        terminal.println(Json.of(object));
        return;
      }
      terminal
          .out()
          .printf(
              "leader %d in epoch %d, committed up to %d%n%n",
              quorum.leaderId(), quorum.leaderEpoch(), quorum.highWatermark());
      table.print(terminal.out());
    }
  }

  private static void add(
      Table table,
      QuorumSnapshot quorum,
      DescribeQuorumResponse.ReplicaState one,
      String role,
      boolean json) {
    long end = one.logEndOffset();
    Object caughtUp = Table.time(one.lastCaughtUpTimestamp(), json);
    table.add(one.replicaId(), role, end < 0 ? null : end, quorum.behind(one), caughtUp);
  }

  @Command(
      name = "add-voter",
      description = "Adds a running controller to the quorum's voters.",
      footer = "  ./barnabas cluster add-voter 4")
  void addVoter(@Mixin ChangeOptions here, @Parameters(paramLabel = "NODE") int nodeId) {
    try (var admin = here.admin()) {
      terminal.println(new NodeChanges(admin).addVoter(nodeId));
    }
  }

  @Command(
      name = "remove-voter",
      description = "Removes a node from the quorum's voters.",
      footer = "  ./barnabas cluster remove-voter 4")
  void removeVoter(@Mixin ChangeOptions here, @Parameters(paramLabel = "NODE") int nodeId) {
    try (var admin = here.admin()) {
      terminal.println(new NodeChanges(admin).removeVoter(nodeId));
    }
  }

  @Command(
      name = "unregister",
      description = "Unregisters a broker that is permanently gone.",
      footer = "  ./barnabas cluster unregister 4")
  void unregister(@Mixin ChangeOptions here, @Parameters(paramLabel = "NODE") int nodeId) {
    try (var admin = here.admin()) {
      terminal.println(new NodeChanges(admin).unregister(nodeId));
    }
  }

  /// @param broker which one to ask, or null for the first
  private static ApiVersionsResponse served(BlockingAdmin admin, @Nullable Integer broker) {
    Topology cluster = admin.ask((one, reply) -> one.brokers().list(reply));
    int asked = broker == null ? cluster.brokers().firstKey() : broker;
    return admin.ask((one, reply) -> one.brokers().apis(asked, reply));
  }

  /// As Kafka's documents name it, such as `OffsetForLeaderEpoch`.
  private static @Nullable String apiName(short key) {
    ApiKey api = ApiKey.of(key);
    if (api == null) {
      return null;
    }
    var name = new StringBuilder();
    for (String word : api.name().split("_")) {
      name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }

  private static @Nullable String size(long bytes) {
    if (bytes < 0) {
      return null;
    }
    long mebibytes = bytes >> 20;
    return mebibytes < 10 << 10
        ? mebibytes + " MiB"
        : String.format(Locale.ROOT, "%.1f GiB", mebibytes / 1024.0);
  }
}
