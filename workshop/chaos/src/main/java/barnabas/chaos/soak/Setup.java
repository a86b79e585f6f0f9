package barnabas.chaos.soak;

import static barnabas.chaos.soak.SoakCluster.OLD_NODE;

import barnabas.chaos.soak.SoakCluster.Port;
import barnabas.harness.Wait;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Creates the topics, permissions, queries and connector that last for a whole run.
final class Setup {
  /// Each of these topics must get all records of [Source#NUMBERS] once, in order.
  static final List<String> COPIES =
      List.of(
          Source.NUMBERS,
          "copy-classic",
          "copy-consumer",
          "copy-streams",
          "copy-sql",
          "copy-connect");

  /// Longer than a stall, so that retention overtakes no reader that is only slow.
  static final long RETENTION_MS = Rounds.STALL.plusMinutes(1).toMillis();

  static final long COMPACTION_LAG_MS = 40_000;

  private Setup() {}

  static void run(SoakCluster cluster, Report report) {
    List<Rounds.Round> steps =
        List.of(
            () -> createTopics(cluster),
            () -> configure(cluster),
            () -> createConnector(cluster),
            () -> Queries.create(cluster));
    for (Rounds.Round step : steps) {
      if (!Wait.poll(Duration.ofMinutes(15), Duration.ofSeconds(2), () -> succeeds(step, report))) {
        throw new IllegalStateException("the setup failed; see retries.log");
      }
    }
    report.print("the cluster is set up");
  }

  static AclBinding allow(String user, ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:" + user, "*", AclOperation.ALL, AclPermissionType.ALLOW));
  }

  private static boolean succeeds(Rounds.Round step, Report report) {
    try {
      step.run();
      return true;
    } catch (Exception e) {
      report.retry("setup", e);
      return false;
    }
  }

  private static void createTopics(SoakCluster cluster) throws Exception {
    String retention = "retention.ms=" + RETENTION_MS;
    for (String topic : COPIES) {
      cluster.createTopic(topic, topic.equals("copy-connect") ? 1 : Source.LANES, retention);
    }
    cluster.createTopic(Source.TIERED, Source.LANES, retention);
    cluster.createTopic(
        Source.HELD,
        Source.LANES,
        "retention.ms=" + HeldReader.RETENTION_MS,
        "retention.holds=" + HeldReader.GROUP);
    cluster.createTopic(
        QueueWorkload.DEAD_LETTERS, 1, retention, "errors.deadletterqueue.group.enable=true");
    for (String topic : Source.COMPACTED) {
      cluster.createTopic(
          topic,
          1,
          "cleanup.policy=compact",
          "min.cleanable.dirty.ratio=0.1",
          "min.compaction.lag.ms=" + COMPACTION_LAG_MS,
          "delete.retention.ms=" + RETENTION_MS);
    }
  }

  private static void configure(SoakCluster cluster) throws Exception {
    cluster
        .admin()
        .createAcls(
            Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                .map(type -> allow("app", type, "*"))
                .toList())
        .all()
        .get();

    cluster.configure(
        ConfigResource.Type.TOPIC,
        List.of(Source.TIERED, Source.COMPACTED.getLast()),
        "remote.storage.enable=true",
        "local.retention.ms=10000");

    cluster.configure(
        ConfigResource.Type.TOPIC,
        List.of(Source.NUMBERS, Source.COMPACTED.getFirst()),
        "iceberg.enable=true",
        "iceberg.commit.interval.ms=15000",
        "iceberg.snapshots=10",
        "iceberg.json.columns=lane INT, n INT, pad STRING");
    cluster.configure(
        ConfigResource.Type.GROUP,
        List.of("queue"),
        "share.auto.offset.reset=earliest",
        "share.delivery.count.limit=" + Deliveries.ATTEMPTS_MAX,
        "share.retry.backoff=1s",
        "errors.deadletterqueue.copy.record.enable=true",
        "errors.deadletterqueue.topic.name=" + QueueWorkload.DEAD_LETTERS);
    cluster.configure(
        ConfigResource.Type.CLIENT_METRICS,
        List.of("producers"),
        "metrics=org.apache.kafka.producer.record",
        "interval.ms=10000");
    cluster.configure(ConfigResource.Type.BROKER, List.of(""), "sql.node=" + OLD_NODE);
  }

  private static void createConnector(SoakCluster cluster) throws Exception {
    cluster.request(
        "PUT",
        cluster.url(OLD_NODE, Port.CONNECT) + "/connectors/lines/config",
        SoakCluster.settings(
            "connector.class=FileStreamSource",
            "file=" + Files.writeString(cluster.file(Source.FILE), ""),
            "topic=copy-connect",
            "exactly.once.support=required",
            "value.converter=org.apache.kafka.connect.storage.StringConverter"));
  }
}
