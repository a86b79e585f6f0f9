package barnabas.releases;

import static barnabas.releases.StoredQueueWorkload.QUEUE;
import static barnabas.releases.StoredQueueWorkload.STREAMS_GROUP;
import static barnabas.releases.StoredQueueWorkload.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import barnabas.harness.Folders;
import barnabas.host.Server;
import barnabas.wire.DescribeQueueResponse.QueuePartition;
import barnabas.wire.DescribeQueueResponse.QueueRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment.TaskIds;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the folders of three nodes that a release left when it was killed after a
/// [StoredQueueWorkload].
class StoredQueuesTest {
  @TempDir Path folder;
  private final List<String> failures = new CopyOnWriteArrayList<>();

  static List<String> stored() throws IOException {
    try (Stream<Path> files = Files.list(Today.QUEUES)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("stored")
  @Timeout(120)
  void queuesStreamsGroupsAndTokensAreKept(String archive) throws Exception {
    Folders.unpack(Today.QUEUES.resolve(archive), folder);
    ThreeNodes nodes = new ThreeNodes(folder);

    List<Server> servers = nodes.start(keys -> Server.start(keys, failures::add));
    try {
      checkStreamsGroup(nodes.address());
      checkUnfinishedRecords(nodes.address());
      checkDeliveries(nodes.address());
      checkToken(nodes);
      assertThat(failures).isEmpty();
    } finally {
      servers.forEach(Server::stopWithCluster);
    }
  }

  private static void checkStreamsGroup(String address) throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
      var groups = admin.describeStreamsGroups(List.of(STREAMS_GROUP)).all().get();
      var group = groups.values().iterator().next();
      assertThat(group.subtopologies())
          .flatExtracting(part -> part.sourceTopics())
          .containsExactly(TOPIC);
      assertThat(group.members()).hasSize(1);
      var member = group.members().iterator().next();
      assertThat(member.assignment().activeTasks()).containsExactly(new TaskIds("0", List.of(0)));
      var response = new GroupCaller(address, STREAMS_GROUP).heartbeat(member.memberEpoch());
      assertThat(response.errorCode()).isZero();
    }
  }

  /// Whether the backoff of offset 0 and the lock of offset 5 have ended depends on today's date.
  private static void checkUnfinishedRecords(String address) throws IOException {
    QueuePartition queue = describe(address);

    assertThat(queue.startOffset()).isZero();
    assertThat(queue.unread()).isZero();
    assertThat(queue.ready() + queue.delayed() + queue.acquired()).isEqualTo(3);
    assertThat(queue.blocked()).isEqualTo(1);
  }

  /// An unfinished record is either delivered, or still listed afterwards.
  private static void checkDeliveries(String address) throws Exception {
    Map<Long, Integer> earlierAttempts = new TreeMap<>();
    try (var producer = StoredClusterWorkload.producer(Map.of("bootstrap.servers", address));
        var worker = StoredQueueWorkload.worker(address, QUEUE)) {
      StoredQueueWorkload.write(producer, "new");
      worker.subscribe(List.of(TOPIC));
      var record = StoredQueueWorkload.next(worker);
      for (; !record.value().equals("new"); record = StoredQueueWorkload.next(worker)) {
        assertThat(record.value()).isIn("waiting", "held");
        earlierAttempts.put(record.offset(), record.deliveryCount().orElseThrow() - 1);
        StoredQueueWorkload.finish(worker, record, AcknowledgeType.ACCEPT);
      }
      List<QueueRecord> listed = describe(address).records();
      listed.forEach(each -> earlierAttempts.put(each.offset(), (int) each.deliveryCount()));
      assertThat(listed)
          .extracting(QueueRecord::offset, QueueRecord::dueMs)
          .contains(tuple(3L, StoredQueueWorkload.DUE.toEpochMilli()));
      StoredQueueWorkload.finish(worker, record, AcknowledgeType.REJECT);
    }

    assertThat(earlierAttempts).isEqualTo(Map.of(0L, 2, 3L, 0, 5L, 2));
    assertThat(StoredQueueWorkload.deadLetters(address, 2)).containsExactly("rejected", "new");
  }

  /// Waits until the partition's leader takes part in the answer.
  private static QueuePartition describe(String address) throws IOException {
    QueuePartition queue;
    do {
      queue = new GroupCaller(address, QUEUE).describeQueue().partitions().getFirst();
    } while (queue.endOffset() < 0);
    return queue;
  }

  private static void checkToken(ThreeNodes nodes) throws Exception {
    List<DelegationToken> tokens;
    try (Admin ann = Admin.create(nodes.login("SCRAM-SHA-256", "ann", "password of ann"))) {
      tokens = ann.describeDelegationToken().delegationTokens().get();
    }

    assertThat(tokens)
        .extracting(each -> each.tokenInfo().ownerAsString())
        .containsOnly("User:ann");
    try (var consumer = StoredClusterWorkload.consumer(nodes.login(tokens.getFirst()), Map.of())) {
      assertThat(consumer.partitionsFor(TOPIC)).hasSize(1);
    }
  }
}
