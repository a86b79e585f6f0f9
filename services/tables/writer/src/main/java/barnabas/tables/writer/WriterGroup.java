package barnabas.tables.writer;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.application.Cluster;
import barnabas.application.Consumer;
import barnabas.tables.catalog.CatalogLog;
import barnabas.wire.DescribeGroupsResponse;
import barnabas.wire.ErrorCode;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/// Tells which tables are this writer's. A consumer group lists the live writers, and rendezvous
/// hashing picks one for each table. Two may believe that they have a table; only one's commit
/// counts. Owned by the main thread.
final class WriterGroup implements AutoCloseable {
  private static final String CLIENT_PREFIX = "table-writer-";

  private final BlockingAdmin admin;
  private final String own;
  private final Cluster cluster;
  private final Consumer member;
  private List<String> members = List.of();

  WriterGroup(WriterContext context, Map<String, String> client) {
    admin = context.log().admin();
    own = CLIENT_PREFIX + context.node();
    cluster = Cluster.of(client);
    member =
        cluster.consumer(
            Map.of(
                "group.id",
                CatalogLog.TOPIC,
                "client.id",
                own,
                "group.protocol",
                "classic",
                "session.timeout.ms",
                "10000",
                "heartbeat.interval.ms",
                "2000",
                "enable.auto.commit",
                "false",
                "auto.offset.reset",
                "latest",
                "allow.auto.create.topics",
                "false"));
    member.subscribe(CatalogLog.TOPIC);
  }

  /// After a failure, the last list of members stays.
  void refresh() {
    var _ = member.poll(Duration.ZERO);
    DescribeGroupsResponse.DescribedGroup group =
        admin.askUnless(
            List.of(ErrorCode.GROUP_ID_NOT_FOUND),
            DescribeGroupsResponse.DescribedGroup.DEFAULT,
            (one, reply) -> one.groups().describe(CatalogLog.TOPIC, reply));
    members =
        group.members().stream()
            .map(each -> each.clientId())
            .filter(id -> id.startsWith(CLIENT_PREFIX))
            .toList();
  }

  boolean isMember() {
    return members.contains(own);
  }

  Set<String> ownedAmong(Set<String> topics) {
    return owned(own, members, topics);
  }

  /// No writer gets more than its share, rounded up.
  static Set<String> owned(String writer, List<String> writers, Set<String> topics) {
    Map<String, Set<String>> shares = new HashMap<>();
    writers.forEach(each -> shares.put(each, new HashSet<>()));
    for (String topic : new TreeSet<>(topics)) {
      shares.entrySet().stream()
          .filter(each -> each.getValue().size() * shares.size() < topics.size())
          .max(
              Comparator.comparing(
                  each -> UUID.nameUUIDFromBytes((each.getKey() + " " + topic).getBytes(UTF_8))))
          .ifPresent(each -> each.getValue().add(topic));
    }
    return shares.getOrDefault(writer, Set.of());
  }

  @Override
  public void close() {
    member.close();
    cluster.close();
  }
}
