package barnabas.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.harness.Folders;
import barnabas.host.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the folders of three nodes that a release left when it was killed after a
/// [StoredClusterWorkload].
@Tag("slow")
class StoredClustersTest {
  private static final String PASSWORD = "password of ann";
  private static final List<String> COMMITTED = List.of("first", "committed", "last", "new", "new");

  @TempDir Path folder;
  private final List<String> failures = new CopyOnWriteArrayList<>();

  static List<String> stored() throws IOException {
    try (Stream<Path> files = Files.list(Today.CLUSTERS)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("stored")
  @Timeout(120)
  void recordsTransactionsOffsetsUsersAndAclsAreKept(String archive) throws Exception {
    Folders.unpack(Today.CLUSTERS.resolve(archive), folder);
    ThreeNodes nodes = new ThreeNodes(folder);

    List<Server> servers = nodes.start(keys -> Server.start(keys, failures::add));
    try {
      checkTransactions(nodes.address());
      checkUsersAndAcls(nodes.address());
      checkLogins(nodes);
      assertThat(failures).isEmpty();
    } finally {
      servers.forEach(Server::stopWithCluster);
    }
  }

  /// An open transaction is aborted by its timeout or by its successor, depending on today's date.
  private static void checkTransactions(String address)
      throws ExecutionException, InterruptedException {
    Map<String, Object> connection = Map.of("bootstrap.servers", address);
    checkRecords(
        connection,
        "read_uncommitted",
        List.of("first", "committed", "aborted", "open", "open-with-offsets", "last"));

    for (String id : List.of("open", "open-with-offsets")) {
      try (var successor = StoredClusterWorkload.transactional(address, id)) {
        StoredClusterWorkload.write(successor, "new");
        successor.commitTransaction();
      }
    }

    checkRecords(connection, "read_committed", COMMITTED);
    try (var member =
        StoredClusterWorkload.consumer(
            connection, Map.of("group.id", StoredClusterWorkload.GROUP))) {
      assertThat(member.committed(Set.copyOf(StoredClusterWorkload.PARTITIONS)))
          .isEqualTo(StoredClusterWorkload.offsets(1));
    }
  }

  private static void checkUsersAndAcls(String address)
      throws ExecutionException, InterruptedException {
    Map<String, Object> connection = Map.of("bootstrap.servers", address);
    try (Admin admin = Admin.create(connection)) {
      assertThat(Grants.lines(admin))
          .containsExactly(
              "acl on GROUP LITERAL classic: DENY User:ann ALL from 192.0.2.0/24",
              "acl on TOPIC PREFIXED co: ALLOW User:ann READ from *",
              "user ann: SCRAM_SHA_256, 4097",
              "user ann: SCRAM_SHA_512, 4098");
    }
  }

  private static void checkLogins(ThreeNodes nodes) {
    checkRecords(nodes.login("SCRAM-SHA-256", "ann", PASSWORD), "read_committed", COMMITTED);
    Map<String, Object> ann = nodes.login("SCRAM-SHA-512", "ann", PASSWORD);
    try (var consumer = StoredClusterWorkload.consumer(ann, Map.of())) {
      assertThatThrownBy(() -> consumer.partitionsFor(StoredClusterWorkload.FORBIDDEN_TOPIC))
          .isInstanceOf(TopicAuthorizationException.class);
    }
    try (var consumer =
        StoredClusterWorkload.consumer(nodes.login("SCRAM-SHA-512", "ann", "wrong"), Map.of())) {
      assertThatThrownBy(() -> consumer.partitionsFor(StoredClusterWorkload.TOPIC))
          .isInstanceOf(SaslAuthenticationException.class);
    }
  }

  /// Reads each partition from its start until it has given as many records as expected.
  private static void checkRecords(
      Map<String, Object> connection, String isolation, List<String> expected) {
    try (var consumer =
        StoredClusterWorkload.consumer(connection, Map.of("isolation.level", isolation))) {
      for (TopicPartition partition : StoredClusterWorkload.PARTITIONS) {
        List<String> values = new ArrayList<>();
        consumer.assign(List.of(partition));
        while (values.size() < expected.size()) {
          consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        }
        assertThat(values).as("%s, %s", partition, isolation).isEqualTo(expected);
      }
    }
  }
}
