package barnabas.sim;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.client.TopicPartition;
import barnabas.sim.scenario.CoveragePoint;
import barnabas.sim.scenario.Event;
import barnabas.sim.scenario.Scenario;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripted tests that transactions of both protocols survive a broker crash.
@Tag("slow")
final class TransactionSceneTest {
  private static final List<TopicPartition> BOTH =
      List.of(new TopicPartition(Scene.TOPIC, 0), new TopicPartition(Scene.TOPIC, 1));
  private static final int TIMEOUT_MS = 60_000;

  /// Two partitions and that of the offsets get a marker each, and answer.
  private static final int STEPS = 6;

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void aCommitIsFinishedAndConfirmedWhicheverMarkerThePowerGoesAt(int version2Percent) {
    Scene scene = begin(version2Percent);

    for (int step = 1; step <= STEPS; step++) {
      scene.befall(new Event.EndAtMarker(0, step, Event.Ending.POWER_CUT, 100));
      scene.have(new Event.Transact(0, BOTH, true, 0, Event.Finish.COMMIT_TWICE));
    }

    assertThat(scene.starts()).isEqualTo(1 + STEPS);
    assertThat(scene.world().counts())
        .containsEntry(CoveragePoint.COMMIT_REPEATED.description(), (long) STEPS);
    scene.end();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void anOpenTransactionHoldsReadersBackAcrossAPowerCutAndThenCommits(int version2Percent) {
    Scene scene = begin(version2Percent);
    scene.begin(new Event.Transact(0, BOTH, true, 10_000, Event.Finish.COMMIT));
    scene.run(5_000);

    scene.restart(scene.machine()::cutPower);

    assertThat(stableOffset(scene)).isZero();
    scene.settled();
    assertThat(scene.poll().partition(BOTH.getFirst()).values()).hasSize(1);
    scene.end();
  }

  /// More are aborted than the log keeps in memory.
  @Test
  void manyTransactionsBehindAnAbandonedOneAreReadOnceItTimesOut() {
    Scene scene = begin(100);
    List<TopicPartition> one = BOTH.subList(0, 1);
    scene.have(new Event.Transact(0, one, false, 0, Event.Finish.ABANDON));
    for (int i = 0; i < 1_500; i++) {
      scene.begin(
          new Event.Transact(
              0, one, false, 0, i % 5 == 0 ? Event.Finish.COMMIT : Event.Finish.ABORT));
    }
    scene.settled();
    assertThat(stableOffset(scene)).isZero();

    scene.run(TIMEOUT_MS);
    scene.befall(new Event.RotFiles(0, 200, 100));
    scene.serves();

    assertThat(scene.poll().partition(one.getFirst()).values()).hasSize(300);
    scene.end();
  }

  private static long stableOffset(Scene scene) {
    return scene.asking().fetch(Scene.TOPIC, 0, 0).lastStableOffset();
  }

  private static Scene begin(int version2Percent) {
    SceneConfig scenery = new SceneConfig();
    scenery.keys.put("transaction.state.log.num.partitions", "1");
    scenery.keys.put("log.segment.bytes", "50000");
    scenery.transactors.add(new Scenario.Transactor(0, BOTH, TIMEOUT_MS, version2Percent));
    return new Scene(scenery);
  }
}
