package barnabas.compat.flink;

import barnabas.compat.harness.ClusterView;
import barnabas.compat.harness.Scenarios;

/// Runs Apache Flink jobs, each in its own in-process Flink cluster from `createLocalEnvironment`.
///
/// Arguments: the bootstrap address, a prefix for topic and group names, and optionally a filter
/// for scenario names.
public final class FlinkScenarios {
  public static void main(String[] args) {
    var cluster = new ClusterView(args[0], args[1]);
    var jobs = new FlinkJobs(cluster);
    var reading = new FlinkReading(cluster, jobs);
    var recovery = new FlinkRecovery(cluster, jobs);
    var writing = new FlinkWriting(cluster, jobs);
    var once = new FlinkExactlyOnce(cluster, jobs);
    var all = new Scenarios();
    all.add("a bounded job reads what is there and ends", reading::bounded);
    all.add("a job starts at a time", reading::fromTime);
    all.add("a job starts where its group has committed", reading::fromCommitted);
    all.add("partitions and topics that are added are discovered", reading::discovers);
    all.add("orders of each user are counted in windows of event time", reading::windows);
    all.add("checkpoints commit the offsets of the group", recovery::commits);
    all.add("a job that fails goes on from its checkpoint", recovery::fails);
    all.add("a job that is stopped goes on from its savepoint", recovery::savepoint);
    all.add("a sink writes at least once", writing::atLeastOnce);
    all.add("a sink writes without waiting", writing::withoutGuarantee);
    all.add("an exactly-once sink goes through a failed checkpoint", once::withNewIds);
    all.add("an exactly-once sink with pooled transactional ids does, too", once::withPooledIds);
    all.play(args.length > 2 ? args[2] : "");
  }

  private FlinkScenarios() {}
}
