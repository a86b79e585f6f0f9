package barnabas.releases;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.GroupRecordCodec;
import barnabas.coordinator.state.GroupEvent;
import barnabas.harness.Folders;
import barnabas.host.Server;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.StoredImage;
import barnabas.objects.ObjectStores;
import barnabas.record.RecordBatch;
import barnabas.replica.remote.StateFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Opens the data folders and stores that `workshop/releases/store-tiered` has made, whose records
/// are only remote.
class StoredTiersTest {
  private static final Path ARCHIVES = Today.RESOURCES.resolve("tiered");

  @TempDir Path folder;

  static String[] stored() {
    return ARCHIVES.toFile().list();
  }

  @ParameterizedTest
  @MethodSource("stored")
  @Timeout(60)
  void allRemoteRecordsAreRead(String archive) throws Exception {
    Folders.unpack(ARCHIVES.resolve(archive), folder);
    SortedMap<String, String> keys = Today.settings();
    keys.putAll(
        Map.of(
            "listeners",
            "PLAINTEXT://127.0.0.1:0",
            "log.retention.ms",
            "-1",
            "log.dirs",
            folder.resolve("data").toString(),
            "remote.log.storage.url",
            folder.resolve("store").toString()));
    List<String> failures = new CopyOnWriteArrayList<>();

    Server server = Server.start(keys, failures::add);
    try {
      assertThat(Today.values(server, new TopicPartition("plain", 0)))
          .isEqualTo(IntStream.rangeClosed(1, 1_000).mapToObj(String::valueOf).toList());
      assertThat(Today.values(server, new TopicPartition("transactional", 0)))
          .containsExactly("first", "last");
      assertThat(Today.values(server, new TopicPartition("compacted", 0)))
          .containsExactly("kept", "new");
      assertThat(failures).isEmpty();
    } finally {
      server.stop();
    }
  }

  @ParameterizedTest
  @MethodSource("stored")
  void theClustersStateIsRead(String archive) throws Exception {
    Folders.unpack(ARCHIVES.resolve(archive), folder);

    ClusterImage image = StoredImage.of(pieces(StateFolder.METADATA));
    var record =
        RecordBatch.at(pieces(StateFolder.GROUPS + 0).getFirst())
            .records(1 << 20)
            .iterator()
            .next();
    var commit =
        (GroupEvent.OffsetStored) new GroupRecordCodec().decode(record.key(), record.value());

    assertThat(List.of("plain", "transactional", "compacted"))
        .map(name -> image.remoteLogs().of(image.topic(name).id()).get(0).endOffset())
        .containsExactly(1_000L, 6L, 3L);
    assertThat(commit.groupId()).isEqualTo("readers");
    assertThat(commit.offset().offset()).isEqualTo(7);
  }

  private List<ByteBuffer> pieces(String kind) throws IOException {
    try (var store = ObjectStores.open(folder.resolve("store").toString())) {
      return new StateFolder("stored", StateFolder.origins(store, "stored").iterator().next(), kind)
          .read(store, Assertions::fail).pieces().stream().map(each -> each.content()).toList();
    }
  }
}
