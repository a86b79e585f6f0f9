package barnabas.releases;

import static barnabas.releases.StoredClusterWorkload.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.harness.Folders;
import barnabas.host.Server;
import barnabas.wire.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Starts today's code on the folders of a cluster of release 0.2, and finalizes that upgrade.
class FinalizeTest {
  /// The prefix of the groups' names, which nothing else in the folders has.
  private static final String NEW = "level-four-";

  private static final String QUEUE = NEW + "queue";
  private static final String STREAMS_GROUP = NEW + "streams";
  private static final String ADVICE = "barnabas cluster finalize";
  private static final Map<String, String> EARLIEST = Map.of("share.auto.offset.reset", "earliest");

  @TempDir Path folder;
  private final List<String> failures = new CopyOnWriteArrayList<>();

  @Test
  @Timeout(120)
  void queuesStreamsGroupsAndTokensAreRefusedUntilFinalizeAndThenNeedNoRestart() throws Exception {
    Folders.unpack(Today.CLUSTERS.resolve("0.2.zip"), folder);
    ThreeNodes nodes = new ThreeNodes(folder);
    List<Server> servers = nodes.start(keys -> Server.start(keys, failures::add));

    try (Admin admin = Admin.create(Map.of("bootstrap.servers", nodes.address()));
        Admin ann = Admin.create(nodes.login("SCRAM-SHA-256", "ann", "password of ann"))) {
      checkRefusals(nodes.address(), admin, ann);
      assertThat(ann.describeDelegationToken().delegationTokens().get()).isEmpty();
      assertThat(filesWithGroups()).isEmpty();

      raise(admin, "barnabas.version", 4);

      checkGroups(nodes.address(), admin);
      assertThat(filesWithGroups()).isNotEmpty();
      var token = ann.createDelegationToken().delegationToken().get();
      assertThat(token.tokenInfo().ownerAsString()).isEqualTo("User:ann");
      assertThat(failures).isEmpty();
    } finally {
      servers.forEach(Server::stopWithCluster);
    }
  }

  private static void checkRefusals(String address, Admin admin, Admin ann) throws IOException {
    try (var worker = StoredQueueWorkload.worker(address, QUEUE)) {
      worker.subscribe(List.of(TOPIC));
      // The client replaces the broker's message with its own.
      assertThatThrownBy(() -> StoredQueueWorkload.next(worker))
          .isInstanceOf(UnsupportedVersionException.class)
          .hasMessageContaining("share group");
    }
    assertThat(new GroupCaller(address, QUEUE).describeQueue().errorMessage()).contains(ADVICE);
    assertThatThrownBy(() -> StoredQueueWorkload.configure(admin, QUEUE, EARLIEST))
        .hasMessageContaining(ADVICE);
    var refusal = new GroupCaller(address, STREAMS_GROUP).join(TOPIC);
    assertThat(refusal.errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
    assertThat(refusal.errorMessage()).contains("Streams groups are disabled");
    assertThatThrownBy(() -> ann.createDelegationToken().delegationToken().get())
        .hasCauseInstanceOf(UnsupportedVersionException.class);
    for (String feature : List.of("share.version", "streams.version")) {
      assertThatThrownBy(() -> raise(admin, feature, 1)).hasMessageContaining(ADVICE);
    }
  }

  private static void checkGroups(String address, Admin admin) throws Exception {
    new GroupCaller(address, QUEUE).awaitQueues();
    StoredQueueWorkload.configure(admin, QUEUE, EARLIEST);
    try (var worker = StoredQueueWorkload.worker(address, QUEUE)) {
      worker.subscribe(List.of(TOPIC));
      var record = StoredQueueWorkload.next(worker);
      assertThat(record.value()).isEqualTo("first");
      StoredQueueWorkload.finish(worker, record, AcknowledgeType.ACCEPT);
    }
    assertThat(new GroupCaller(address, STREAMS_GROUP).join(TOPIC).errorCode()).isZero();
    assertThat(admin.listGroups().all().get())
        .extracting(GroupListing::groupId)
        .contains(QUEUE, STREAMS_GROUP);
  }

  private static void raise(Admin admin, String feature, int level)
      throws ExecutionException, InterruptedException {
    var update = new FeatureUpdate((short) level, FeatureUpdate.UpgradeType.UPGRADE);
    admin.updateFeatures(Map.of(feature, update), new UpdateFeaturesOptions()).all().get();
  }

  private List<Path> filesWithGroups() throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(FinalizeTest::holdsRecords).toList()) {
        if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(NEW)) {
          found.add(file);
        }
      }
    }
    return found;
  }

  /// Segments, the metadata log and the journal.
  private static boolean holdsRecords(Path file) {
    return file.toString().endsWith(".log")
        || file.endsWith("journal.ring")
        || file.toString().matches(".*/journal/\\d+");
  }
}
