package barnabas.bench;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/// Measures a start with a cold page cache, after a SIGKILL at the end of a full load. The start
/// ends when each partition has acknowledged a record.
record RecoveryRow() implements Row {
  static final String SECONDS = "s";

  private static final double GIGABYTES = 10;

  @Override
  public String name() {
    return "start after a kill under full load";
  }

  @Override
  public boolean isFresh() {
    return true;
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    ProduceRow producers = ProduceRow.HUNDRED_PARTITIONS;
    long bytes = stage.options().parameters().bytesOr(GIGABYTES);
    stage.create(topic, producers.partitionsInAll(), Map.of());
    producers.write(stage, topic, bytes);
    stage.broker().close();
    MeasurementContext.settle();
    ConsumerRow.evict(stage.dataFolder());

    stage.broker().restart();
    stage.awaitWritable(topic, producers.partitionsInAll());
    var figures = new LinkedHashMap<String, Double>();
    figures.put(SECONDS, stage.broker().secondsSinceStart());
    figures.put("CPU s", stage.broker().cpuSeconds());
    figures.put("GB written", bytes / 1e9);
    return figures;
  }
}
