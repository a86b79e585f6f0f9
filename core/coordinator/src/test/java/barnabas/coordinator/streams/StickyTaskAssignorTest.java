package barnabas.coordinator.streams;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.schema.StreamsMemberValue.Tag;
import barnabas.coordinator.schema.StreamsMemberValue.Task;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests where tasks are placed. Members are named by their process and a digit.
class StickyTaskAssignorTest {
  private final SortedMap<String, StreamsMemberValue> members = new TreeMap<>();
  private final Map<String, List<Task>> local = new HashMap<>();

  @Test
  void onlyTheTasksThatANewMemberNeedsMove() {
    join("a1", "b1", "c1");
    var before = assign(12, 0);

    join("d1");
    var after = assign(12, 0);

    assertThat(after.values()).allMatch(tasks -> tasks.size() == 3);
    before.forEach((id, tasks) -> assertThat(tasks).containsAll(after.get(id)));
  }

  @Test
  void aSecondProcessGetsWorkEvenIfTheFirstHasAThreadForEachTask() {
    join("a1", "a2");
    assign(2, 0);

    join("b1", "b2");

    assertThat(assign(2, 0).get("b1")).hasSize(1);
  }

  @Test
  void aTaskGoesToItsStandbyAndThenNothingMoves() {
    join("a1", "b1", "c1");
    var before = assign(3, 1);
    Task orphan = before.get("c1").stream().filter(task -> !task.standby()).findAny().orElseThrow();
    String standby = before.get("a1").contains(orphan.withStandby(true)) ? "a1" : "b1";

    members.remove("c1");
    var after = assign(3, 1);

    assertThat(after.get(standby)).contains(orphan);
    assertThat(assign(3, 1)).isEqualTo(after);
  }

  @Test
  void aRestartedProcessGetsTheTasksOfWhichItHasState() {
    join("a1", "b1");
    local.put("b1", List.of(new Task("0", 0, false)));

    assertThat(assign(2, 0).get("b1")).isEqualTo(local.get("b1"));
  }

  @Test
  void aStandbyIsInAnotherZoneThanItsActiveTask() {
    join("a1", "b1", "c1", "d1");
    members.replaceAll(
        (id, member) ->
            member.withTags(List.of(new Tag("zone", id.compareTo("c") < 0 ? "x" : "y"))));

    var targets = assign(8, 1);

    assertThat(List.of(targets.get("a1"), targets.get("b1")).stream().flatMap(List::stream))
        .extracting(Task::partition)
        .containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
  }

  private void join(String... ids) {
    for (String id : ids) {
      members.put(id, StreamsMemberValue.DEFAULT.withProcessId(id.substring(0, 1)));
    }
  }

  private SortedMap<String, List<Task>> assign(int count, int standbys) {
    List<Task> tasks = IntStream.range(0, count).mapToObj(i -> new Task("0", i, false)).toList();
    var targets =
        new StickyTaskAssignor(members, id -> local.getOrDefault(id, List.of()), List.of("zone"))
            .assign(tasks, _ -> true, standbys);
    members.replaceAll((id, member) -> member.withTarget(targets.get(id)));
    return targets;
  }
}
