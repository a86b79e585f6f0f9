package barnabas.queue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The waiting jobs, and the order in which they are handed to lanes. A *lane* is a thread that
/// runs one job at a time in a worker JVM. Thread-safe.
///
/// The longest work goes first, so that no lane runs a long class at the end while the others are
/// idle. But a JVM serves only one module, and needs seconds to load and compile that module's
/// classes. So a lane stays with its module until the module has no more jobs. The lane then moves
/// to the module with the most remaining work per lane, counting itself. For example, a module with
/// 60 s of work and no lane goes before a module with 100 s and one lane, where each of two lanes
/// would get 50 s.
final class Schedule {
  /// Starting another JVM for a module pays off only if that JVM gets at least this much work.
  private static final double SHARED_SECONDS_MIN = 8;

  private final List<Job> waiting;
  private final Map<TestModule, Integer> lanes = new HashMap<>();

  Schedule(List<Job> jobs) {
    waiting = new ArrayList<>(jobs);
    waiting.sort(Comparator.comparingDouble(Job::seconds).reversed());
  }

  /// Removes and returns a lane's next job; null if the lane may end.
  ///
  /// @param current the module of the lane's last job; null before its first
  synchronized @Nullable Job next(@Nullable TestModule current) {
    Job job = longestOf(current);
    if (job == null) {
      if (current != null) {
        lanes.merge(current, -1, Integer::sum);
      }
      job = longestOf(busiestModule());
      if (job != null) {
        lanes.merge(job.module(), 1, Integer::sum);
      }
    }
    waiting.remove(job);
    return job;
  }

  private @Nullable Job longestOf(@Nullable TestModule module) {
    return waiting.stream().filter(job -> job.module().equals(module)).findFirst().orElse(null);
  }

  private @Nullable TestModule busiestModule() {
    Map<TestModule, Double> shares =
        waiting.stream()
            .collect(Collectors.groupingBy(Job::module, Collectors.summingDouble(Job::seconds)));
    shares.replaceAll((module, seconds) -> seconds / (1 + lanesOf(module)));
    return shares.entrySet().stream()
        .filter(each -> lanesOf(each.getKey()) == 0 || each.getValue() >= SHARED_SECONDS_MIN)
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElse(null);
  }

  private int lanesOf(TestModule module) {
    return lanes.getOrDefault(module, 0);
  }
}
