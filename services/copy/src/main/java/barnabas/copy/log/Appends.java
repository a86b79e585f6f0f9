package barnabas.copy.log;

import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.copy.cluster.Endpoint;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// Collects appends to different partitions, and sends them together. One request is under way
/// while the next is collected. Owned by one thread.
public final class Appends {

  /// A broker reuses its buffers for requests up to 4 MiB, and allocates larger ones each time.
  private static final int BYTES_MAX = 3 << 20;

  private final Endpoint cluster;
  private final Map<TopicPartition, CopyAdmin.Batches> waiting = new TreeMap<>();
  private Supplier<?> sent = Map::of;
  private long bytes;

  public Appends(Endpoint cluster) {
    this.cluster = cluster;
  }

  public void add(TopicPartition partition, CopyAdmin.Batches batches) {
    if (waiting.containsKey(partition) || bytes + batches.records().remaining() > BYTES_MAX) {
      send();
    }
    waiting.put(partition, batches);
    bytes += batches.records().remaining();
  }

  /// Waits until all are committed.
  public void flush() {
    send();
    var _ = sent.get();
  }

  private void send() {
    if (!waiting.isEmpty()) {
      var _ = sent.get();
      sent = cluster.beginAppend(new TreeMap<>(waiting));
      waiting.clear();
      bytes = 0;
    }
  }
}
