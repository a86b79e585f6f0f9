package barnabas.copy.standby;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import java.util.Map;
import java.util.TreeMap;

/// Collects appends to different partitions, and sends them together. Owned by one thread.
final class Appends {

  /// A broker reuses its buffers for requests up to 4 MiB, and allocates larger ones each time.
  private static final int BYTES_MAX = 3 << 20;

  private final Endpoint cluster;
  private final Map<TopicPartition, CopyAdmin.Batches> waiting = new TreeMap<>();
  private long bytes;

  Appends(Endpoint cluster) {
    this.cluster = cluster;
  }

  void add(TopicPartition partition, CopyAdmin.Batches batches) {
    if (waiting.containsKey(partition) || bytes + batches.records().remaining() > BYTES_MAX) {
      flush();
    }
    waiting.put(partition, batches);
    bytes += batches.records().remaining();
  }

  /// Waits until all are committed.
  void flush() {
    if (!waiting.isEmpty()) {
      cluster.append(waiting);
      waiting.clear();
      bytes = 0;
    }
  }
}
