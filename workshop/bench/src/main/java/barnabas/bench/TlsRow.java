package barnabas.bench;

import java.io.IOException;
import java.util.Map;

/// Runs another benchmark's load over TLS.
record TlsRow(Row load) implements Row {

  @Override
  public String name() {
    return "TLS: " + load.name();
  }

  @Override
  public boolean isThroughput() {
    return load.isThroughput();
  }

  @Override
  public Map<String, Double> measure(MeasurementContext stage, String topic)
      throws IOException, InterruptedException {
    return load.measure(stage, topic);
  }
}
