package barnabas.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  @Test
  void eachJobIsHandedOutOnceWhicheverLaneAsks() {
    for (int seed = 0; seed < 500; seed++) {
      var random = new Random(seed);
      List<Job> jobs =
          IntStream.range(0, random.nextInt(40))
              .mapToObj(i -> job("m" + random.nextInt(5), "Test" + i, random.nextInt(30)))
              .toList();
      var schedule = new Schedule(jobs);
      List<Integer> lanes = new ArrayList<>(List.of(0, 1, 2, 3).subList(random.nextInt(4), 4));
      Map<Integer, TestModule> modules = new HashMap<>();

      List<Job> handedOut = new ArrayList<>();
      while (!lanes.isEmpty()) {
        Integer lane = lanes.get(random.nextInt(lanes.size()));
        if (schedule.next(modules.get(lane)) instanceof Job job) {
          handedOut.add(job);
          modules.put(lane, job.module());
        } else {
          lanes.remove(lane);
        }
      }

      assertThat(handedOut).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(jobs);
    }
  }

  @Test
  void aLaneBeginsWithTheLongestWorkAndStaysWithItsModule() {
    Job longest = job("a", "Long", 60);
    Job shortest = job("a", "Short", 1);
    Job other = job("b", "Other", 30);
    var schedule = new Schedule(List.of(shortest, other, longest));

    assertThat(schedule.next(null)).isEqualTo(longest);
    assertThat(schedule.next(longest.module())).isEqualTo(shortest);
    assertThat(schedule.next(longest.module())).isEqualTo(other);
  }

  @Test
  void anotherLaneJoinsAModuleOnlyIfEnoughWorkIsLeft() {
    var schedule = new Schedule(List.of(job("a", "A", 90), job("a", "B", 60), job("a", "C", 2)));

    assertThat(schedule.next(null).selectors()).containsExactly("A");
    assertThat(schedule.next(null).selectors()).containsExactly("B");
    assertThat(schedule.next(null)).isNull();
  }

  private static Job job(String module, String test, double seconds) {
    var settings =
        new TestModule(module, Path.of(module), List.of(), Map.of(), List.of(), true, false);
    return new Job(settings, List.of(test), seconds);
  }
}
