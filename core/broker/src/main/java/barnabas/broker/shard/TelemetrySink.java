package barnabas.broker.shard;

import barnabas.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.List;

/// The receiver of the metrics that clients push (KIP-714). Called on worker threads.
public interface TelemetrySink {
  /// For a node that exports no metrics.
  TelemetrySink NONE = (_, _, _, _) -> true;

  /// Replaces a client's metrics. Must not throw.
  ///
  /// @param prefixes of the names that the client was asked for; an empty one stands for all
  /// @param otlp a MetricsData message of OpenTelemetry's protocol, or any other bytes
  /// @param keepMs for how long they are valid without another push
  /// @return false if the message is malformed
  boolean accept(Client client, List<String> prefixes, ByteBuffer otlp, long keepMs);

  /// A client that pushes metrics. It has chosen everything but its principal and host itself.
  record Client(
      String principal,
      Uuid instanceId,
      String clientId,
      String softwareName,
      String softwareVersion,
      String host) {}
}
