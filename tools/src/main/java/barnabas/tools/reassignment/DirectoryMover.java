package barnabas.tools.reassignment;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.client.ClusterAdmin;
import barnabas.client.ConfigAdmin.Resource;
import barnabas.client.TopicPartition;
import barnabas.tools.output.Terminal;
import barnabas.wire.DescribeLogDirsResponse;
import barnabas.wire.ErrorCode;
import barnabas.world.Backoff;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Executes moves between the log directories of one broker. Owned by one command.
///
/// The throttle is a dynamic config of that broker, as with `kafka-reassign-partitions`. The
/// command that sees the last move complete removes it, even if a killed command set it.
record DirectoryMover(BlockingAdmin admin, Terminal terminal, int brokerId) {
  private static final String RATE = "replica.alter.log.dirs.io.max.bytes.per.second";
  private static final Backoff BACKOFF = new Backoff(20, 500);
  private static final long ANSWER_MS_MAX = 5_000;

  BrokerDirectories describe() {
    return new BrokerDirectories(admin.ask((one, reply) -> one.brokers().logDirs(brokerId, reply)));
  }

  /// Returns when these replicas are in these directories.
  ///
  /// @param rate bytes per second, null for no throttle
  void execute(SortedMap<TopicPartition, String> paths, @Nullable Long rate) {
    if (rate != null) {
      setRate(rate.toString());
    }
    SortedMap<TopicPartition, ErrorCode> refusals =
        paths.isEmpty()
            ? new TreeMap<>()
            : admin.change((one, reply) -> one.brokers().moveToDirs(brokerId, paths, reply));
    BrokerDirectories end = follow(paths.keySet());
    if (end.underWay(end.replicas()).isEmpty()) {
      setRate(null);
    }
    paths.forEach(
        (partition, path) -> {
          if (!end.hasArrived(partition, path)) {
            throw new ToolFailure(
                partition + " is not in " + path + ": " + why(refusals.get(partition)));
          }
        });
  }

  /// Keeps waiting if the broker is down, since it resumes the moves when it restarts.
  private BrokerDirectories follow(Set<TopicPartition> partitions) {
    try (var progress = new MoveProgress(terminal, System::nanoTime)) {
      List<BrokerDirectories.Transfer> left = List.of();
      for (long pauseMs = BACKOFF.firstMs(); ; pauseMs = BACKOFF.nextMs(pauseMs)) {
        BrokerDirectories now = probe();
        if (now != null) {
          left =
              now.underWay(
                  now.replicas().stream()
                      .filter(one -> partitions.contains(one.partition()))
                      .toList());
          if (left.isEmpty()) {
            return now;
          }
        }
        progress.report(
            left.size(),
            left.stream().mapToLong(BrokerDirectories.Transfer::leftBytes).sum(),
            now == null ? List.of(brokerId) : List.of());
        admin.pause(pauseMs);
      }
    }
  }

  private @Nullable BrokerDirectories probe() {
    SortedMap<Integer, DescribeLogDirsResponse> answers =
        admin.probe(
            (one, reply) -> new ClusterAdmin(one).logDirs(List.of(brokerId), ANSWER_MS_MAX, reply));
    DescribeLogDirsResponse answer = answers.get(brokerId);
    return answer == null || answer.results().isEmpty()
        ? null
        : new BrokerDirectories(answer.results());
  }

  private void setRate(@Nullable String rate) {
    var change = new TreeMap<String, @Nullable String>();
    change.put(RATE, rate);
    admin.alterConfigs(Resource.broker(brokerId), change);
  }

  private static String why(@Nullable ErrorCode refusal) {
    if (refusal == ErrorCode.UNSUPPORTED_VERSION) {
      return "the cluster's upgrade is not finished; run './barnabas cluster finalize'";
    }
    return refusal == null ? "the broker's log says why" : "the broker refuses (" + refusal + ")";
  }
}
