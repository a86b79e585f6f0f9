package barnabas.sql.topic;

import static barnabas.record.Record.HEAP_OVERHEAD_BYTES;

import barnabas.application.Received;
import barnabas.record.Header;
import java.nio.ByteBuffer;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/// Measures and reduces the heap that fetched records take.
final class RecordHeap {
  private RecordHeap() {}

  static long bytes(Received record) {
    long bytes = HEAP_OVERHEAD_BYTES + length(record.key()) + length(record.value());
    for (int i = 0; i < record.headers().size(); i++) {
      Header header = record.headers().get(i);
      bytes += HEAP_OVERHEAD_BYTES + header.key().length() + length(header.value());
    }
    return bytes;
  }

  /// Replaces the records by copies, since a slice keeps its whole fetch response in the heap.
  static void compact(Deque<Received> records) {
    for (int left = records.size(); left > 0; left--) {
      Received record = records.removeFirst();
      records.addLast(
          new Received(
              record.partition(),
              record.offset(),
              record.timestampMs(),
              copy(record.key()),
              copy(record.value()),
              record.headers().stream()
                  .map(each -> new Header(each.key(), copy(each.value())))
                  .toList()));
    }
  }

  private static @Nullable ByteBuffer copy(@Nullable ByteBuffer bytes) {
    return bytes == null
        ? null
        : ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  private static long length(@Nullable ByteBuffer bytes) {
    return bytes == null ? 0 : bytes.remaining();
  }
}
