package barnabas.coordinator.streams;

import barnabas.coordinator.schema.StreamsMemberValue.Task;
import barnabas.wire.StreamsGroupHeartbeatRequest;
import barnabas.wire.StreamsGroupHeartbeatRequest.TaskIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Converts tasks to and from the lists of the protocol.
final class Tasks {
  static final Comparator<Task> ORDER =
      Comparator.comparing(Task::subtopologyId)
          .thenComparingInt(Task::partition)
          .thenComparing(Task::standby);

  private Tasks() {}

  /// The tasks that a heartbeat reports; null if it reports none. Warm-up tasks count as standby.
  static @Nullable SortedSet<Task> owned(StreamsGroupHeartbeatRequest request) {
    if (request.activeTasks() == null) {
      return null;
    }
    SortedSet<Task> owned = new TreeSet<>(ORDER);
    add(request.activeTasks(), false, owned);
    add(request.standbyTasks(), true, owned);
    add(request.warmupTasks(), true, owned);
    return owned;
  }

  /// The tasks of one role, as one entry for each subtopology.
  static <T> List<T> bySubtopology(
      List<Task> tasks, boolean standby, BiFunction<String, List<Integer>, T> entry) {
    SortedMap<String, List<Integer>> partitions = new TreeMap<>();
    for (Task task : tasks) {
      if (task.standby() == standby) {
        partitions
            .computeIfAbsent(task.subtopologyId(), _ -> new ArrayList<>())
            .add(task.partition());
      }
    }
    return partitions.entrySet().stream()
        .map(each -> entry.apply(each.getKey(), each.getValue()))
        .toList();
  }

  private static void add(@Nullable List<TaskIds> listed, boolean standby, SortedSet<Task> tasks) {
    for (TaskIds ids : listed == null ? List.<TaskIds>of() : listed) {
      ids.partitions().forEach(index -> tasks.add(new Task(ids.subtopologyId(), index, standby)));
    }
  }
}
