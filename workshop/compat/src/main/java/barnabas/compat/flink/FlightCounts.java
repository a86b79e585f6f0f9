package barnabas.compat.flink;

import barnabas.harness.Folders;
import barnabas.harness.Wait;
import java.time.Duration;
import java.util.Map;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/// A job that counts the topic `flights` by origin, exactly once: `ADDRESS NAMING FOLDER
/// [CHECKPOINT]`. A flight is `ORIGIN NUMBER`, and its result in `counts` is `ORIGIN NUMBER COUNT`.
///
/// It prints `OK running`, or `ERROR` with the reason for its end. For each line of its input, it
/// takes a checkpoint, and prints `OK` with the path.
final class FlightCounts {
  private static final int PARALLELISM = 2;

  private FlightCounts() {}

  static void main(String[] args) throws Exception {
    Configuration settings =
        Configuration.fromMap(
            Map.of(
                "io.tmp.dirs", Folders.temporary().toString(),
                "rest.bind-address", "127.0.0.1",
                "rest.bind-port", "0",
                "restart-strategy.type", "none",
                "execution.checkpointing.interval", "1 d",
                "execution.checkpointing.min-pause", "1 d",
                "execution.checkpointing.dir", "file://" + args[2],
                "execution.checkpointing.num-retained", "100",
                "execution.checkpointing.externalized-checkpoint-retention",
                    "RETAIN_ON_CANCELLATION"));
    JobGraph graph = graph(settings, args[0], TransactionNamingStrategy.valueOf(args[1]));
    if (args.length > 3) {
      graph.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(args[3]));
    }
    var cluster =
        new MiniCluster(
            new MiniClusterConfiguration.Builder()
                .setConfiguration(settings)
                .setNumSlotsPerTaskManager(PARALLELISM)
                .build());
    cluster.start();
    JobID job = cluster.submitJob(graph).get().getJobID();
    var _ =
        cluster
            .requestJobResult(job)
            .thenAccept(
                result -> {
                  String trace =
                      result.getSerializedThrowable().orElseThrow().getFullStringifiedStackTrace();
                  IO.println(
                      "ERROR " + trace.lines().filter(each -> each.startsWith("Caused")).toList());
                  Runtime.getRuntime().halt(1);
                });
    Wait.until("the tasks", Duration.ofMinutes(3), () -> runs(cluster, job));
    IO.println("OK running");
    while (IO.readln() != null) {
      IO.println("OK " + cluster.triggerCheckpoint(job).get());
    }
    Runtime.getRuntime().halt(0);
  }

  /// A task runs once it has committed its checkpoint's transactions again.
  private static boolean runs(MiniCluster cluster, JobID job) throws Exception {
    int running = 0;
    int all = 0;
    for (var task : cluster.getExecutionGraph(job).get().getAllExecutionVertices()) {
      running += task.getExecutionState() == ExecutionState.RUNNING ? 1 : 0;
      all++;
    }
    return all > 0 && running == all;
  }

  private static JobGraph graph(
      Configuration settings, String address, TransactionNamingStrategy naming) {
    var environment = new StreamExecutionEnvironment(settings).setParallelism(PARALLELISM);
    environment
        .fromSource(
            KafkaSource.<String>builder()
                .setBootstrapServers(address)
                .setTopics("flights")
                .setGroupId("counter")
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build(),
            WatermarkStrategy.noWatermarks(),
            "flights")
        .map(flight -> flight + " 1")
        .keyBy(flight -> flight.substring(0, flight.indexOf(' ')))
        .reduce(FlightCounts::count)
        .sinkTo(
            KafkaSink.<String>builder()
                .setBootstrapServers(address)
                .setRecordSerializer(
                    KafkaRecordSerializationSchema.builder()
                        .setTopic("counts")
                        .setValueSerializationSchema(new SimpleStringSchema())
                        .build())
                .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                .setTransactionalIdPrefix("counter")
                .setTransactionNamingStrategy(naming)
                // Flink's own is an hour, and the brokers' limit 15 minutes.
                .setProperty("transaction.timeout.ms", "900000")
                .build());
    return environment.getStreamGraph().getJobGraph();
  }

  private static String count(String before, String flight) {
    long count = Long.parseLong(before.substring(before.lastIndexOf(' ') + 1));
    return flight.substring(0, flight.lastIndexOf(' ') + 1) + (count + 1);
  }
}
