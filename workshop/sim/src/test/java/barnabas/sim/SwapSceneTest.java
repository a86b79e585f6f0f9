package barnabas.sim;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.check.ClusterSnapshot;
import barnabas.sim.ports.DiskFaults;
import barnabas.sim.ports.SimMedium;
import barnabas.sim.ports.SimMedium.Image;
import barnabas.sim.scenario.Event;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Scripted tests of how a broker handles a replaced disk: an empty one, or an older copy of its
/// own.
@Tag("slow")
class SwapSceneTest {
  private final Scene scene = twoDirectories();

  private static Scene twoDirectories() {
    SceneConfig scenery = new SceneConfig();
    scenery.directories = 2;
    scenery.partitions = 6;
    Scene scene = new Scene(scenery);
    scene.writeBatches(10);
    return scene;
  }

  private SimMedium first() {
    return scene.media().getFirst();
  }

  private SimMedium second() {
    return scene.media().getLast();
  }

  /// Ends the process, changes something while it is down, and lets it start again.
  private void whileDown(Runnable change) {
    scene.broker().end(scene.machine()::cutPower, 100);
    change.run();
  }

  private List<String> logs(SimMedium medium) {
    return medium.list("").stream().filter(name -> name.matches(".{22}\\.\\d+")).toList();
  }

  @Test
  void theLogsOfASecondDiskOutliveAnEmptyFirstOne() {
    List<String> logs = logs(second());
    assertThat(logs).isNotEmpty();
    Image own = first().image();

    whileDown(() -> first().become(Image.EMPTY));
    scene.run(20_000);

    assertThat(scene.starts()).isEqualTo(1);
    assertThat(scene.lastOutput()).contains("belongs to cluster");
    assertThat(logs(second())).isEqualTo(logs);
    whileDown(() -> first().become(own));
    scene.serves();
    scene.end();
  }

  @Test
  void thePartitionsOfADiskThatIsGoneAreNotBegunAnew() {
    Image own = second().image();
    String topicId = scene.poll().topics().get(Scene.TOPIC).id();
    long lost = logs(second()).stream().filter(name -> name.startsWith(topicId)).count();
    assertThat(lost).isPositive();

    whileDown(() -> second().become(Image.EMPTY));
    scene.serves();

    assertThat(scene.offline()).isEqualTo(lost);
    scene.restart(scene.machine()::kill);
    assertThat(scene.offline()).isEqualTo(lost);
    whileDown(() -> second().become(own));
    scene.serves();
    scene.end();
  }

  @Test
  void aSecondDiskOfAnEarlierDayIsRefused() {
    Image own = second().image();
    scene.restart(scene.machine()::kill);
    scene.writeBatches(5);
    Image newest = second().image();

    whileDown(() -> second().become(own));
    scene.run(20_000);

    assertThat(scene.lastOutput()).contains("data1", "older");
    whileDown(() -> second().become(newest));
    scene.serves();
    scene.end();
  }

  @Test
  void metadataOfAnEarlierDayIsRefused() {
    Image own = first().image();
    scene.restart(scene.machine()::kill);
    scene.have(new Event.CreateTopic(SceneConfig.topic("t1", 6)));
    List<String> logs = logs(second());
    Image newest = first().image();

    whileDown(() -> first().become(own));
    scene.run(20_000);

    assertThat(scene.lastOutput()).contains("data0", "older");
    assertThat(logs(second())).isEqualTo(logs);
    whileDown(() -> first().become(newest));
    scene.serves();
    scene.end();
  }

  @Test
  void aCopyThatWasTakenWithinTheLastLifeIsRefused() {
    for (int number : new int[] {1, 0}) {
      SimMedium medium = scene.media().get(number);
      Image copy = medium.image();
      scene.run(200_000);
      scene.writeBatches(5);
      scene.broker().end(scene.machine()::cutPower, 100);
      Image newest = medium.image();

      medium.become(copy);
      scene.run(5_000);

      assertThat(scene.lastOutput()).contains("the data in log directory data" + number, "older");
      whileDown(() -> medium.become(newest));
      scene.serves();
    }
    scene.end();
  }

  /// What a start marks in one directory and not in the other yet is no disk of another day.
  @Test
  void directoriesAreOfOneTimeWhereverAStartIsCutShort() {
    int steps =
        Scene.atEveryStep(
            () -> {
              Scene begun = twoDirectories();
              begun.broker().end(begun.machine()::kill, 100);
              return begun;
            },
            op ->
                op.kind() != DiskFaults.Kind.LIST
                    && op.kind() != DiskFaults.Kind.READ
                    && op.path().matches("barnabas\\..*|metadata/.*"),
            begun -> {
              begun.run(500);
              begun.serves();
            });

    assertThat(steps).isGreaterThan(9);
  }

  /// What nobody can tell, is as it should be for whoever begins with a new disk.
  @Test
  void theOnlyDiskSwappedForAnEmptyOneIsTheBeginningOfAnotherCluster() {
    Scene alone = Scene.begin();
    alone.write(10);
    ClusterSnapshot before = alone.poll();

    alone.broker().end(alone.machine()::cutPower, 100);
    alone.media().getFirst().become(Image.EMPTY);
    alone.serves();

    assertThat(before.topics()).isNotEmpty();
    assertThat(alone.poll().topics()).isEmpty();
  }
}
