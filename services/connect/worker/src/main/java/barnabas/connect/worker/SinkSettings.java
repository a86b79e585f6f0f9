package barnabas.connect.worker;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.slf4j.MDC;

/// Finds the settings of the connector that a converter works for, since Connect gives a default
/// converter only the worker's settings. Static because Connect creates the converters.
final class SinkSettings {
  private static final CompletableFuture<Herder> HERDER = new CompletableFuture<>();

  private SinkSettings() {}

  static void readFrom(Herder herder) {
    HERDER.complete(herder);
  }

  static Herder herder() {
    return HERDER.join();
  }

  /// Empty on a thread that runs no task.
  static Map<String, String> ofThisThread() {
    // KIP-449: "[NAME|task-0] ".
    String context = MDC.get("connector.context");
    int end = context == null ? -1 : context.lastIndexOf("|task-");
    return context != null
            && end > 0
            && HERDER.join().connectorInfo(context.substring(1, end)) instanceof ConnectorInfo info
        ? info.config()
        : Map.of();
  }
}
