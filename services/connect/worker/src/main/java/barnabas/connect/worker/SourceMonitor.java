package barnabas.connect.worker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;

/// Repeats the [SourceCheck] for running connectors, since a database changes, and earlier releases
/// stored connectors unchecked. Owned by its own thread.
final class SourceMonitor {
  private static final long PERIOD_MS = 60_000;

  private final Herder herder;
  private final ConnectorWarnings warnings;
  private final Map<String, Checked> checked = new HashMap<>();

  private record Checked(Map<String, String> settings, long atMs) {}

  SourceMonitor(Herder herder, ConnectorWarnings warnings) {
    this.herder = herder;
    this.warnings = warnings;
  }

  /// Checks at once a connector that has just started or changed.
  void poll(List<String> running, long nowMs) {
    checked.keySet().stream()
        .filter(name -> !running.contains(name))
        .forEach(name -> warnings.onFindings(name, List.of()));
    checked.keySet().retainAll(running);
    for (String name : running) {
      Checked last = checked.get(name);
      if (herder.connectorInfo(name) instanceof ConnectorInfo info
          && (last == null
              || !last.settings().equals(info.config())
              || nowMs - last.atMs() >= PERIOD_MS)) {
        checked.put(name, new Checked(info.config(), nowMs));
        List<String> findings = new SourceCheck(herder).findings(name, info.config());
        warnings.onFindings(name, findings);
      }
    }
  }
}
