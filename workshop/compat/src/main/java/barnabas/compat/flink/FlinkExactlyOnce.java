package barnabas.compat.flink;

import static barnabas.compat.harness.Scenarios.check;
import static barnabas.compat.harness.Scenarios.equal;

import barnabas.compat.harness.ClusterView;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;

/// Tests a sink that commits a transaction with each checkpoint. After a failed checkpoint, the
/// restarted job must find the open transactions and abort them.
record FlinkExactlyOnce(ClusterView cluster, FlinkJobs jobs) {

  private static final int PARTITIONS = 3;
  private static final Map<String, String> SETTINGS =
      Map.of(
          "execution.checkpointing.interval", "500 ms",
          "restart-strategy.type", "fixed-delay",
          "restart-strategy.fixed-delay.delay", "100 ms");

  /// Finds them by the epochs that InitProducerId answers.
  void withNewIds() throws Exception {
    throughFailedCheckpoint(TransactionNamingStrategy.INCREMENTING);
  }

  /// Finds them with DescribeProducers and ListTransactions.
  void withPooledIds() throws Exception {
    throughFailedCheckpoint(TransactionNamingStrategy.POOLING);
  }

  private void throughFailedCheckpoint(TransactionNamingStrategy naming) throws Exception {
    String input = cluster.topics().topic("once-" + naming, PARTITIONS);
    String output = cluster.topics().topic("once-copy-" + naming, PARTITIONS);
    FailingCheckpoint.DUE.set(true);
    JobClient job = copy(input, output, naming);

    for (int to = 1_000; to <= 3_000; to += 1_000) {
      jobs.produce(input, PARTITIONS, System.currentTimeMillis(), FlinkJobs.texts(to - 1_000, to));
      cluster.awaitReadable(output, to);
    }

    equal(cluster.values(output).stream().sorted().toList(), FlinkJobs.texts(0, 3_000));
    check(!FailingCheckpoint.DUE.get(), "no checkpoint has failed");
    check(cluster.abortedCount(output) > 0, "no transaction was aborted");
    job.cancel().get();
  }

  private JobClient copy(String input, String output, TransactionNamingStrategy naming)
      throws Exception {
    var texts = FlinkJobs.stream(jobs.source("once").setTopics(input), SETTINGS);
    texts
        .map(new FailingCheckpoint())
        .sinkTo(
            KafkaSink.<String>builder()
                .setBootstrapServers(cluster.bootstrap())
                .setRecordSerializer(
                    KafkaRecordSerializationSchema.builder()
                        .setTopic(output)
                        .setKeySerializationSchema(new SimpleStringSchema())
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix(output)
                .setTransactionNamingStrategy(naming)
                // Flink's own is an hour, and the brokers' limit 15 minutes.
                .setProperty("transaction.timeout.ms", "900000")
                .build());
    return texts.getExecutionEnvironment().executeAsync();
  }

  /// Forwards records, and fails the first checkpoint after a given record. By then the sink has
  /// flushed its records.
  private static final class FailingCheckpoint
      implements MapFunction<String, String>, CheckpointedFunction {
    static final AtomicBoolean DUE = new AtomicBoolean();

    private boolean seen;

    @Override
    public void initializeState(FunctionInitializationContext context) {
      seen = false;
    }

    @Override
    public String map(String text) {
      seen |= text.equals("text-01500");
      return text;
    }

    @Override
    public void snapshotState(FunctionSnapshotContext context) {
      if (seen && DUE.getAndSet(false)) {
        throw new IllegalStateException("injected failure");
      }
    }
  }
}
