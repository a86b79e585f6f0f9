package barnabas.chaos.process;

import barnabas.harness.Wait;
import barnabas.sim.check.Violation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/// The state that the workloads of a scenario share.
///
/// @param bootstrap where the broker is reached
/// @param replicas the replication factor of all topics, or -1 for the cluster's default
/// @param folder the folder for client output
/// @param pauseMs the average pause of producers between bursts
public record ScenarioContext(
    HistoryRecorder witness,
    Statistics figures,
    String bootstrap,
    List<Topic> topics,
    short replicas,
    Racks racks,
    Path folder,
    int pauseMs) {
  private static final long AWAIT_TIMEOUT_MS = 120_000;

  /// A topic that workloads write and read.
  ///
  /// @param expires whether retention may delete its records
  public record Topic(
      String name, int partitions, boolean expires, TreeMap<String, String> configs) {}

  /// A topic at random.
  public Topic anyTopic(SplittableRandom random) {
    return topics.get(random.nextInt(topics.size()));
  }

  /// The size of the next record's value: mostly small, now and then so large that its batch
  /// bypasses the journal.
  public static int valueBytes(SplittableRandom random) {
    int draw = random.nextInt(1_000);
    if (draw < 3) {
      return 70_000 + random.nextInt(200_000);
    }
    return draw < 100 ? 1_000 + random.nextInt(9_000) : 8 + random.nextInt(400);
  }

  public void await(String what, Wait.Condition<InterruptedException> condition)
      throws InterruptedException {
    witness.log("CHAOS waits until " + what);
    if (!Wait.poll(
        Duration.ofMillis(AWAIT_TIMEOUT_MS),
        Duration.ofMillis(200),
        () -> witness.violation() != null || condition.holds())) {
      throw new Violation(
          "a recovered broker serves requests",
          "timed out after two minutes waiting until " + what);
    }
  }

  public void rest(SplittableRandom random) {
    LockSupport.parkNanos((long) (pauseMs * 2_000_000.0 * random.nextDouble()));
  }
}
