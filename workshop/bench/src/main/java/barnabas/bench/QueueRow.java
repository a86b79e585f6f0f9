package barnabas.bench;

import barnabas.bench.load.Latencies;
import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import barnabas.bench.load.SteadyProducer;
import barnabas.bench.load.Workers;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Measures a task queue: a share group of Kafka's Java share consumers on one partition, which do
/// no work on their tasks. First the latency from sending to delivery at a steady rate, then the
/// rate at which the workers finish a backlog.
///
/// @param isLimited whether a poll takes at most ten tasks; else the workers have their defaults
record QueueRow(int workers, boolean isLimited) implements Row {
  static final String TASKS_PER_SECOND = "tasks/s";
  static final String CPU_PER_TASK = "CPU µs/task";
  static final String POLL_P99 = "poll of the backlog, p99 ms";
  static final String DELIVERY_P99 = "delivery at 1,000 tasks/s, p99 ms";

  /// With the default `fetch.max.bytes`, Apache Kafka's rate is many times lower.
  private static final Map<String, String> TEN_TASKS =
      Map.of(
          "max.poll.records",
          "10",
          "share.acquire.mode",
          "record_limit",
          "fetch.max.bytes",
          "16384");

  private static final int STEADY_TASKS_PER_SECOND = 1_000;

  /// At the steady rate, the JVMs compile for about this long, and their compiler threads decide
  /// the p99 on two cores.
  private static final int COMPILE_SECONDS = 30;

  private static final int BATCH_TASKS = 100;
  private static final int TASK_BYTES = 100;

  /// The backlog for each second of load: more than any contender finishes.
  private static final int LIMITED_BACKLOG = 250_000;

  private static final int DEFAULT_BACKLOG = 2_000_000;

  @Override
  public String name() {
    return "queue, %s, %s"
        .formatted(
            workers == 1 ? "one worker" : workers + " workers",
            isLimited ? "ten tasks a poll" : "default settings");
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    stage.createEmpty(topic, 1, Map.of());
    try (var group =
        new Workers(
            stage.bootstrapServers(), topic, workers, isLimited ? TEN_TASKS : Map.of(), Map.of())) {
      Latencies latencies = steady(stage, topic, group);
      group.pause();
      long end = group.accepted() + fill(stage, topic);
      group.resume();
      MeasurementContext.pause(stage.warmSeconds());
      Meter.Reading before = stage.meter().begin();
      long acceptedBefore = group.accepted();
      group.takePolls();
      MeasurementContext.pause(stage.seconds());
      long tasks = group.accepted() - acceptedBefore;
      Latencies polls = group.takePolls();
      Meter.Usage usage = stage.meter().end(before);
      if (acceptedBefore + tasks >= end) {
        throw new IOException("the backlog was finished before the measurement ended");
      }

      var figures = new LinkedHashMap<String, Double>();
      figures.put(TASKS_PER_SECOND, tasks / usage.seconds());
      figures.put(CPU_PER_TASK, usage.cpuSeconds() * 1e6 / tasks);
      figures.put(POLL_P99, polls.micros(0.99) / 1e3);
      figures.put("delivery at 1,000 tasks/s, p50 ms", latencies.micros(0.5) / 1e3);
      figures.put(DELIVERY_P99, latencies.micros(0.99) / 1e3);
      usage.addCpuShares(figures);
      return figures;
    }
  }

  private static Latencies steady(MeasurementContext stage, String topic, Workers group)
      throws IOException, InterruptedException {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", stage.bootstrapServers(), "linger.ms", "0");
    try (var producer = new SteadyProducer(settings, topic, STEADY_TASKS_PER_SECOND, 0)) {
      group.await(1);
      MeasurementContext.pause(stage.timing().isWarmUp() ? COMPILE_SECONDS : stage.warmSeconds());
      group.beginMeasuring(task -> System.nanoTime() - SteadyProducer.dueNanos(task.value()));
      MeasurementContext.pause(stage.seconds());
      group.await(producer.finish());
      return group.endMeasuring();
    }
  }

  /// @return the number of tasks that were written
  private long fill(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    double seconds = stage.warmSeconds() + stage.seconds();
    long batches = (long) (seconds * (isLimited ? LIMITED_BACKLOG : DEFAULT_BACKLOG)) / BATCH_TASKS;
    var request = Requests.produce(topic, 0, 1, Requests.batch(BATCH_TASKS, TASK_BYTES));
    try (var load = new Load()) {
      load.connect(stage.address(), List.of(request), 50, Responses.producedTo(topic, 1));
      load.complete(batches);
    }
    MeasurementContext.settle();
    return batches * BATCH_TASKS;
  }
}
