package barnabas.chaos.client;

import barnabas.client.TopicPartition;
import barnabas.sim.check.Violation;
import java.util.List;
import java.util.Map;

/// A workload that uses the broker during faults. It runs on its own threads and replaces its
/// client instance repeatedly.
public interface Workload {
  String name();

  void start();

  /// Makes the current client instance the last one. It keeps running and finishes its work.
  void settle();

  /// Whether a consumer has read its partitions up to these offsets, or all of a producer's records
  /// are acknowledged.
  boolean done(Map<TopicPartition, Long> ends);

  /// Asks it to end.
  void stop();

  /// Waits for its end.
  ///
  /// @return whether it ended in time
  boolean join(long timeoutMs) throws InterruptedException;

  /// Stops all workloads, and then waits for each.
  static void stopAll(List<Workload> workloads, long timeoutMs) throws InterruptedException {
    workloads.forEach(Workload::stop);
    for (Workload workload : workloads) {
      if (!workload.join(timeoutMs)) {
        throw new Violation(
            "a recovered broker serves requests", workload.name() + " did not stop");
      }
    }
  }
}
