package barnabas.sim;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.Node;
import barnabas.log.directory.LogDirectorySettings;
import barnabas.quorum.QuorumSettings;
import barnabas.sim.check.ClusterSnapshot;
import barnabas.sim.check.Topics;
import barnabas.sim.cluster.Routes;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.DiskFaults.Kind;
import barnabas.sim.ports.DiskFaults.Operation;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimTuning;
import barnabas.sim.ports.SimWorld;
import barnabas.sim.scenario.ProcessConfig;
import barnabas.sim.scenario.Scenario;
import barnabas.sim.workload.SnapshotReader;
import barnabas.world.DiskFile;
import barnabas.world.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that an earlier release's folder stays intact wherever this release's first start is
/// interrupted. f18e3c6 wrote the folder before it was killed.
@Tag("slow")
class UpgradeSceneTest {
  private static final Path FOLDER = Path.of("../releases/src/test/resources/f18e3c6-killed.zip");

  private static final Set<Kind> LOOKS = EnumSet.of(Kind.OPEN, Kind.READ, Kind.LIST);

  /// The files whose versions are raised, or that others rest on.
  private static final String RAISED = "journal.*|clean-shutdown.*|checkpoint.*|metadata.*|barn.*";

  private static final Scenario.Broker SHAPE =
      new Scenario.Broker(
          2,
          0,
          new TreeMap<>(Map.of("node.id", "1", "log.cleaner.enable", "false")),
          2,
          LogDirectorySettings.DEFAULT,
          new QuorumSettings(700, 10_000, 4 << 20, 64 << 20),
          null);

  private SimWorld world;
  private SimNode machine;
  private ProcessConfig outfit;
  private final List<CrashTrigger> snares = new ArrayList<>();
  private boolean serves;

  UpgradeSceneTest() {
    newWorld(1);
  }

  @Test
  void aFolderOfTheFirstReleaseIsWholeWhereverItsFirstStartIsCutShort() throws IOException {
    List<SimMedium.Image> folder = stored();
    ClusterSnapshot whole = startedOn(folder, 0);

    int step = 0;
    while (snares.isEmpty() || snares.getLast().sprung()) {
      step++;
      assertThat(startedOn(folder, step)).as("cut short at step " + step).isEqualTo(whole);
    }

    assertThat(whole.topics()).containsKeys("codecs", "compacted", "reborn", "short", "trimmed");
    assertThat(whole.groups()).containsOnlyKeys("classic", "consumer");
    assertThat(step).isGreaterThan(20);
  }

  /// Starts on such a folder until the broker serves, and tells what it holds.
  ///
  /// @param step the change of a file at which the first start ends: killed or without power
  private ClusterSnapshot startedOn(List<SimMedium.Image> folder, int step) {
    newWorld(1 + step);
    snares.clear();
    for (int i = 0; i < folder.size(); i++) {
      outfit.media().get(i).become(folder.get(i));
      outfit.media().get(i).faults(this::at);
    }
    if (step > 0) {
      Runnable end = step % 2 == 0 ? machine::kill : machine::cutPower;
      snares.add(new CrashTrigger(UpgradeSceneTest::raises, step, end));
    }
    start();
    while (!serves) {
      try {
        assertThat(world.runUntil(() -> serves, 60_000)).as("it serves").isTrue();
        // The last writes of a start come while it serves.
        world.runFor(100);
      } catch (CrashTrigger.Caught caught) {
        caught.by().close();
        start();
      }
    }
    ClusterSnapshot found =
        new SnapshotReader(
                world,
                Routes.to(outfit.address()),
                new Topics(),
                SnapshotReader.BYTES_MAX,
                (record, _) -> 31L * hash(record.key()) + hash(record.value()))
            .take();
    machine.kill();
    return found;
  }

  /// A world keeps the memory of its ended processes until their timers are due.
  private void newWorld(long seed) {
    world = new SimWorld(seed, SimTuning.CALM);
    machine = world.node("b0");
    outfit = new ProcessConfig(machine, SHAPE, 1);
  }

  private static int hash(ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.hashCode();
  }

  private static boolean raises(Operation operation) {
    return !LOOKS.contains(operation.kind()) && operation.path().matches(RAISED);
  }

  private DiskFaults.Fault at(Operation operation) {
    for (CrashTrigger snare : snares) {
      if (snare.holds(operation)) {
        throw new CrashTrigger.Caught(snare);
      }
    }
    return DiskFaults.Fault.NONE;
  }

  private void start() {
    serves = false;
    new Node(outfit.ports(), outfit.settings(), cause -> fail(cause.getMessage()))
        .start(Outcome.of(_ -> serves = true, cause -> fail(cause.getMessage())));
  }

  private static void fail(String reason) {
    throw new AssertionError(reason);
  }

  /// The stored folder's directories, as they are on a disk.
  private List<SimMedium.Image> stored() throws IOException {
    for (int i = 0; i < SHAPE.directories(); i++) {
      String prefix = "data-" + i + "/";
      machine
          .disk("data" + i)
          .run(
              machine.loop("unpack"),
              0,
              folder -> {
                try (ZipFile zip = new ZipFile(FOLDER.toFile())) {
                  for (ZipEntry entry : zip.stream().toList()) {
                    if (entry.getName().startsWith(prefix)) {
                      String path = entry.getName().substring(prefix.length());
                      int slash = path.lastIndexOf('/');
                      if (slash > 0) {
                        folder.makeFolders(path.substring(0, slash));
                      }
                      DiskFile file = folder.open(path);
                      file.write(0, ByteBuffer.wrap(zip.getInputStream(entry).readAllBytes()));
                      file.close();
                    }
                  }
                }
                return prefix;
              },
              Outcome.of(_ -> {}, cause -> fail(cause.getMessage())));
    }
    world.runFor(1_000);
    outfit.media().forEach(SimMedium::settle);
    return outfit.media().stream().map(SimMedium::image).toList();
  }
}
