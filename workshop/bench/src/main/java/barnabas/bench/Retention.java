package barnabas.bench;

import barnabas.bench.load.KernelCounters;
import barnabas.bench.load.Requests;
import barnabas.bench.load.Responses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The retention of the throughput rows' topics, which is the same for all contenders.
///
/// In production, all records reach the device long before they are deleted. The kernel begins to
/// write dirty pages back, oldest first, when they exceed 10% of the available memory (by default).
/// A smaller topic could be deleted from the page cache without ever being written. So a topic
/// retains more than that threshold, and is filled before it is measured. Write-back and deletion
/// then run as in a broker that has been up for days; each row's bytes to the device confirm that.
///
/// @param bytes that one replica of a topic retains, over all its partitions
record Retention(long bytes) {
  /// A broker may write 2 GB a second, so the default of five minutes would fill the disk.
  static final List<String> BROKER_SETTINGS =
      List.of("log.retention.check.interval.ms=1000", "log.initial.task.delay.ms=1000");

  private static final long GIB = 1L << 30;
  private static final int PAGE_BYTES = 4 << 10;
  private static final int SEGMENTS = 4;
  private static final long SEGMENT_BYTES_MIN = 16 << 20;

  private static final int FILL_CONNECTIONS = 2;
  private static final int FILL_IN_FLIGHT = 2;
  private static final int FILL_RECORDS = 900;
  private static final int FILL_VALUE_BYTES = 1015;
  private static final int FILL_PARTITIONS_MAX = 10;

  /// The kernel's threshold for write-back, rounded up to whole GiB.
  static Retention ofThisMachine() throws IOException {
    long pages = KernelCounters.writeBackThresholdPages(Files.readString(Path.of("/proc/vmstat")));
    return new Retention(Math.ceilDiv(pages * PAGE_BYTES, GIB) * GIB);
  }

  /// For replicas that share the machine's page cache.
  Retention dividedAmong(int replicas) {
    return new Retention(bytes / replicas);
  }

  /// A partition has only a few segments, as near to the default of 1 GiB as possible, because each
  /// new segment costs a broker some syncs.
  Map<String, String> topicConfigs(int partitions) {
    long each = bytes / partitions;
    return Map.of(
        "retention.bytes", String.valueOf(each),
        "segment.bytes", String.valueOf(Math.clamp(each / SEGMENTS, SEGMENT_BYTES_MIN, GIB)),
        "file.delete.delay.ms", "1000");
  }

  /// Whether a partition retains more than one segment holds.
  boolean fillClosesSegments(int partitions) {
    return bytes / partitions > SEGMENT_BYTES_MIN;
  }

  /// Writes to consecutive partitions of one leader, evenly and as fast as possible.
  ///
  /// @param bytes over all these partitions
  static void fill(InetSocketAddress leader, String topic, int first, int partitions, long bytes)
      throws IOException {
    int perRequest = Math.min(partitions, FILL_PARTITIONS_MAX);
    while (partitions % perRequest != 0) {
      perRequest--;
    }
    var batch = Requests.batch(FILL_RECORDS / perRequest, FILL_VALUE_BYTES);
    var requests = new ArrayList<ByteBuffer>();
    for (int i = 0; i < partitions; i += perRequest) {
      requests.add(Requests.produce(topic, first + i, perRequest, batch));
    }
    try (var load = new Load()) {
      for (int i = 0; i < FILL_CONNECTIONS; i++) {
        load.connect(leader, requests, FILL_IN_FLIGHT, Responses.producedTo(topic, perRequest));
      }
      load.complete(bytes / ((long) perRequest * batch.sizeInBytes()));
    }
  }
}
