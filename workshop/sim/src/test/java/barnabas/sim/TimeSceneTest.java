package barnabas.sim;

import static barnabas.sim.Scene.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sim.check.ClusterSnapshot;
import barnabas.sim.scenario.Event;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Scripted tests of how a broker handles clock jumps and process pauses.
@Tag("slow")
class TimeSceneTest {
  private static final long HOUR_MS = 3_600_000;
  private static final long YEAR_MS = 365 * 24 * HOUR_MS;

  @Test
  void noJumpOfTheClockDeletesARecordOrEndsASession() {
    SceneConfig scenery = new SceneConfig();
    scenery.topic.put("retention.ms", "604800000");
    Scene scene = new Scene(scenery);
    scene.writeBatches(30);
    // Until the group has committed all of it.
    scene.run(10_000);
    ClusterSnapshot before = scene.poll();
    long rebalances = scene.joins();

    for (long jumpMs : new long[] {HOUR_MS, -2 * HOUR_MS, YEAR_MS, -2 * YEAR_MS, 2 * YEAR_MS}) {
      scene.befall(new Event.JumpClock(0, jumpMs));
      scene.run(60_000);
    }

    assertThat(scene.poll()).isEqualTo(before);
    assertThat(scene.joins()).isEqualTo(rebalances);
    scene.befall(new Event.JumpClock(0, -YEAR_MS + HOUR_MS));
    scene.end();
  }

  @Test
  void whoeverGetsNoTimeForAMinuteTakesItOnNobody() {
    Scene scene = Scene.begin();
    scene.writeBatches(10);
    scene.run(5_000);
    long rebalances = scene.joins();

    scene.befall(new Event.Pause(0, 60_000));
    scene.begin(new Event.Write(0, TOPIC, 10, 100, true));
    scene.run(120_000);

    assertThat(scene.joins()).isEqualTo(rebalances);
    scene.settled();
    scene.end();
  }
}
