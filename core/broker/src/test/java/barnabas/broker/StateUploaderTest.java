package barnabas.broker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.ClaimStore;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.command.DeleteTopics;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.StoredImage;
import barnabas.metadata.image.TierConfigs;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.StatePart;
import barnabas.sim.ports.SimObjectStore;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ErrorCode;
import barnabas.wire.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class StateUploaderTest {
  private static final int ROUND_MS = 3_000;

  private final Nodes nodes =
      new Nodes(
          new SimWorld(1),
          3,
          3,
          Map.of(
              TierConfigs.URL,
              "simulated",
              "remote.log.manager.task.interval.ms",
              "200",
              "remote.log.state.interval.ms",
              "2000",
              "offsets.topic.num.partitions",
              "2"));
  private final SimObjectStore store = nodes.store;

  @Test
  void anIdleClusterOnlyRenewsItsOwnership() throws IOException {
    nodes.submit(
        new CreateTopics(List.of(CreateTopics.Wanted.withDefaults("__consumer_offsets")), false));
    nodes.world.runFor(ROUND_MS);
    assertThat(folders())
        .extracting(StateFolder::kind)
        .containsExactly("groups-0", "groups-1", "metadata");
    long before = requests();
    long renewalsBefore = store.renewalRequests();

    nodes.world.runFor(5 * ROUND_MS);

    assertThat(requests()).isEqualTo(before);
    // A write, two listings and a deletion, at most once a second; and the index of a new range.
    assertThat(store.renewalRequests() - renewalsBefore)
        .isBetween(4L, 4L * (5 * ROUND_MS / 1_000 + 3));
    assertThat(store.objects().keySet()).filteredOn(name -> name.contains("/tokens/")).hasSize(2);
  }

  @Test
  void aDamagedCopyOfUnchangedStateIsReplaced() throws IOException {
    nodes.createTopic("t", 1);
    nodes.world.runFor(2 * ROUND_MS);
    store.objects().values().forEach(bytes -> bytes[bytes.length / 2] ^= 1);
    assertThat(folders().getLast().read(store, _ -> {})).isNull();

    nodes.world.runFor(200 * ROUND_MS);

    assertThat(image().topics()).containsOnlyKeys("t");
  }

  @Test
  void secretConfigsAreNotStored() throws IOException {
    nodes.configure(ConfigResource.ALL_BROKERS, "plugin.password", "sesame");
    nodes.configure(ConfigResource.broker(1), "plugin.token", "sesame");
    nodes.configure(ConfigResource.ALL_BROKERS, "log.retention.ms", "77");

    nodes.world.runFor(ROUND_MS);

    assertThat(image().configs(ConfigResource.ALL_BROKERS)).containsEntry("log.retention.ms", "77");
    assertThat(store.objects().values())
        .noneMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains("sesame"));
  }

  @Test
  void aBrokerThatIsCutOffDoesNotBringBackADeletedTopic() throws IOException {
    store.faults(SimObjectStore.Faults.OUTAGE);
    Uuid id = nodes.createTopic("t", 1);
    nodes.isolate(1);
    nodes.await("broker 1 is fenced", () -> !nodes.image().isActive(1));
    nodes.submit(new DeleteTopics(List.of(new DeleteTopics.Wanted(null, id))));

    store.faults(SimObjectStore.Faults.NONE);
    nodes.world.runFor(10 * ROUND_MS);

    assertThat(image().topics()).isEmpty();
    assertThat(store.objects().keySet()).filteredOn(name -> !name.endsWith(".owner")).hasSize(1);
  }

  @Test
  void failedAndLateWritesLeaveTwoCopies() throws IOException {
    store.faults(new SimObjectStore.Faults(20, 40, 2_000, 0, 20));
    for (int i = 0; i < 10; i++) {
      nodes.createTopic("t" + i, 1);
      nodes.world.runFor(500);
    }
    store.faults(SimObjectStore.Faults.NONE);
    nodes.world.runFor(ROUND_MS);
    assertThat(image().topics()).hasSize(10);

    nodes.createTopic("last", 1);
    nodes.world.runFor(1_000);

    assertThat(image().topics()).hasSize(11);
    assertThat(store.objects().keySet()).filteredOn(name -> !name.endsWith(".owner")).hasSize(2);
  }

  @Test
  void aCopyThatLacksAPartIsReportedAndTheOneBeforeIsRead() throws IOException {
    var folder = new StateFolder("c", "o", "schemas");
    var own = new SimObjectStore(nodes.world);
    for (long timeMs : List.of(9L, 5L)) {
      folder
          .begin(own, timeMs, 0, null)
          .write(
              own,
              StatePart.DEFAULT.withTimeMs(timeMs),
              Collections.nCopies(5, ByteBuffer.allocate(600_000)).iterator(),
              true);
    }
    List<String> damaged = new ArrayList<>();
    assertThat(folder.read(own, damaged::add).pieces()).hasSize(5);
    assertThat(folder.read(own, damaged::add).timeMs()).isEqualTo(5);

    String part = "c/state/o/schemas/000000000000000a-00000000-00000001.part";
    own.delete(part);

    assertThat(folder.read(own, damaged::add).timeMs()).isEqualTo(9);
    assertThat(damaged).containsExactly(part);
  }

  @Test
  void aLateWriterDeletesItsOwnFailedCopyButNotItsSuccessors() throws IOException {
    var folder = new StateFolder("c", "o", "schemas");
    var own = new SimObjectStore(nodes.world);
    List<ByteBuffer> part = List.of(ByteBuffer.allocate(1 << 20));
    StateFolder.Draft failed = folder.begin(own, 1, 0, null);
    failed.write(own, StatePart.DEFAULT, part.iterator(), false);
    StateFolder.Draft successor = folder.begin(own, 2, 0, null);
    successor.write(own, StatePart.DEFAULT, part.iterator(), false);
    StateFolder.Draft late = folder.begin(own, 3, 0, failed);
    successor.write(own, StatePart.DEFAULT, Collections.emptyIterator(), true);

    late.write(own, StatePart.DEFAULT, part.iterator(), false);

    assertThat(folder.read(own, Assertions::fail).pieces()).hasSize(1);
    assertThat(own.objects()).hasSize(3);
  }

  @Test
  void replacingAllConfigsKeepsThePredecessors() {
    nodes.configure(ConfigResource.ALL_BROKERS, Predecessors.KEY, "old");

    nodes.submit(
        new AlterConfigs(
            List.of(new AlterConfigs.Change(ConfigResource.ALL_BROKERS, List.of())), true, false));

    assertThat(Predecessors.of(nodes.image())).containsExactly("old");
  }

  @Test
  void theStoreChangesOnlyOnceItsWritersAreFenced() {
    assertThat(claim(3, "first")).isEqualTo(ErrorCode.NONE);
    assertThat(claim(2, "second")).isEqualTo(ErrorCode.INVALID_CONFIG);

    nodes.isolate(3);
    nodes.world.runFor(10 * ROUND_MS);

    assertThat(claim(2, "second")).isEqualTo(ErrorCode.NONE);
    assertThat(claim(1, "second")).isEqualTo(ErrorCode.NONE);
    assertThat(claim(3, "first")).isEqualTo(ErrorCode.INVALID_CONFIG);
  }

  private ErrorCode claim(int broker, String storeId) {
    return nodes
        .submit(new ClaimStore(nodes.image().brokers().get(broker).epoch(), storeId))
        .code();
  }

  private List<StateFolder> folders() throws IOException {
    String id = nodes.image().clusterId();
    assertThat(StateFolder.origins(store, id)).hasSize(1);
    return StateFolder.all(store, id, StateFolder.origins(store, id).iterator().next());
  }

  private ClusterImage image() throws IOException {
    StatePart copy = folders().getLast().read(store, Assertions::fail);
    return StoredImage.of(copy.pieces().stream().map(StatePart.Piece::content).toList());
  }

  private long requests() {
    return Stream.of(SimObjectStore.Request.values()).mapToLong(store::count).sum();
  }
}
