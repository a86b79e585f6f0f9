package barnabas.console.records;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.Lookups;
import barnabas.admin.records.PartitionCursor;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.FetchBuffer;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.console.http.Call;
import barnabas.console.user.ApiError;
import barnabas.console.user.User;
import barnabas.record.Record;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads pages of a topic's records. A page ends after a short time even if it is empty, so a
/// client shows the progress of a search, and stops it by not asking again. The broker keeps no
/// state between pages. Owned by one request.
public final class RecordScan {
  static final int LIMIT_MAX = 10_000;

  private static final int ATTEMPTS_MAX = 3;
  private static final int LIMIT_DEFAULT = 50;
  private static final long PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /// A page of a few records is not delayed.
  private static final int PACED_BYTES = 256 << 10;

  private static final int SHORT_TEXT_LENGTH = 16 << 10;

  private final User user;
  private final Call call;
  private final RecordMemory memory;
  private final RecordQuery query;
  private final @Nullable Long timeMs;
  private final RecordCodec codec;
  private final Topology.Topic topic;
  private final List<Integer> offline;

  /// Whether a query for the newest records first is read from its oldest.
  private boolean reversed;

  /// Some records, and where to continue.
  ///
  /// @param cursor for the next page. Going forward, it also gives records that are written later
  /// @param remainingOffsets 0 if the scan has reached the end
  /// @param offlinePartitions those that were left out
  /// @param openTransactionPartitions those that end early, before an open transaction
  public record RecordPage(
      List<TopicRecord> records,
      String cursor,
      long scannedOffsets,
      long scannedBytes,
      long remainingOffsets,
      List<Integer> offlinePartitions,
      List<Integer> openTransactionPartitions) {}

  /// A [RecordPage] with records in any form.
  record Page<T>(
      List<T> records,
      String cursor,
      long scannedOffsets,
      long scannedBytes,
      long remainingOffsets) {}

  /// Converts a record while its batch is in memory.
  interface Form<T> {
    T of(RecordCodec codec, int partition, Record record);
  }

  /// The readable end of each partition, and the partitions that an open transaction ends early.
  record Ends(SortedMap<TopicPartition, Long> offsets, List<Integer> openTransactionPartitions) {}

  private record Place(int partition, long offset) {}

  /// @param call holds the memory of the last page
  /// @param timeMs the query's time
  public RecordScan(
      Call call,
      RecordMemory memory,
      String name,
      RecordQuery query,
      @Nullable Long timeMs,
      RecordCodec codec) {
    this.timeMs = timeMs;
    this.user = call.user();
    this.call = call;
    this.memory = memory;
    this.query = query;
    this.codec = codec;
    Topology.Topic whole = user.topic(name);
    List<Topology.Partition> chosen =
        whole.partitions().stream()
            .filter(each -> query.partition() == null || query.partition() == each.index())
            .toList();
    if (chosen.isEmpty()) {
      throw ApiError.missing(name + " has no partition " + query.partition() + ".");
    }
    topic =
        Lookups.online(
            new Topology.Topic(name, whole.id(), whole.error(), whole.internal(), chosen));
    offline =
        chosen.stream()
            .filter(each -> each.leaderId() == Topology.NO_LEADER)
            .map(Topology.Partition::index)
            .toList();
  }

  /// The page that the query asks for.
  public RecordPage page() throws InterruptedException {
    int limit = requireNonNullElse(query.limit(), LIMIT_DEFAULT);
    if (limit < 1 || limit > LIMIT_MAX) {
      throw ApiError.invalid("'limit' must be from 1 to " + LIMIT_MAX + ".");
    }
    boolean full = Boolean.TRUE.equals(query.full());
    Ends ends = ends();
    Page<TopicRecord> page = page(query.cursor(), limit, full, ends.offsets, shown(full));
    return new RecordPage(
        page.records,
        page.cursor,
        page.scannedOffsets,
        page.scannedBytes,
        page.remainingOffsets,
        offline,
        ends.openTransactionPartitions);
  }

  static Form<TopicRecord> shown(boolean full) {
    return (codec, partition, record) ->
        codec.show(partition, record, full ? Integer.MAX_VALUE : SHORT_TEXT_LENGTH);
  }

  List<Integer> offlinePartitions() {
    return offline;
  }

  /// Makes the pages give the query's records in the order of their offsets. The first page then
  /// lowers its `ends` to where the query begins.
  void readForward() {
    reversed = query.isBackward();
  }

  /// The partitions' current end offsets.
  Ends ends() {
    // Asked first, so that a record that is written meanwhile does not count as held back.
    SortedMap<TopicPartition, Long> highWatermarks =
        Lookups.offsets(user.admin(), topic, Admin.LATEST);
    SortedMap<TopicPartition, Long> ends =
        readsCommitted() ? Lookups.stableOffsets(user.admin(), topic) : highWatermarks;
    return new Ends(
        ends,
        ends.entrySet().stream()
            .filter(end -> end.getValue() < highWatermarks.getOrDefault(end.getKey(), 0L))
            .map(end -> end.getKey().partition())
            .toList());
  }

  /// Repeats a page whose records retention has deleted while it was read. A page with a large
  /// batch is repeated with the memory of all scans.
  <T> Page<T> page(
      @Nullable String cursor,
      int limit,
      boolean full,
      SortedMap<TopicPartition, Long> ends,
      Form<T> form)
      throws InterruptedException {
    boolean alone = memory.isShort();
    for (int attempt = 1; ; attempt++) {
      call.releaseMemory();
      try (var _ = memory.scan(alone)) {
        var buffer = new FetchBuffer(memory.batchBytesMax(alone));
        return read(buffer, positions(cursor, ends), limit, full, ends, form);
      } catch (ToolFailure e) {
        if (e.code() == ErrorCode.MESSAGE_TOO_LARGE && alone) {
          throw new ApiError(
              502,
              "A batch has more than %d bytes, which is too large for this broker's heap."
                  .formatted(memory.batchBytesMax(true)));
        } else if (e.code() == ErrorCode.MESSAGE_TOO_LARGE) {
          alone = true;
        } else if (e.code() == ErrorCode.INVALID_RECORD) {
          throw new ApiError(502, String.valueOf(e.getMessage()));
        } else if (e.code() != ErrorCode.OFFSET_OUT_OF_RANGE || attempt >= ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  private SortedMap<Integer, Long> positions(
      @Nullable String text, SortedMap<TopicPartition, Long> ends) {
    SortedMap<Integer, Long> positions =
        text == null ? firstPositions(ends) : Cursor.parse(text, topic.id());
    if (text == null && reversed) {
      ends.replaceAll((each, end) -> Math.min(end, positions.getOrDefault(each.partition(), end)));
      positions.replaceAll((_, _) -> 0L);
    }
    if (positions.containsValue(Cursor.NOT_BEGUN)) {
      firstPositions(ends)
          .forEach((partition, first) -> positions.replace(partition, Cursor.NOT_BEGUN, first));
    }
    offline.forEach(partition -> positions.putIfAbsent(partition, Cursor.NOT_BEGUN));
    return positions;
  }

  private <T> Page<T> read(
      FetchBuffer buffer,
      SortedMap<Integer, Long> positions,
      int limit,
      boolean full,
      SortedMap<TopicPartition, Long> ends,
      Form<T> form)
      throws InterruptedException {
    List<PartitionScan> parts = parts(buffer, positions, limit, ends);
    long before = parts.stream().mapToLong(PartitionScan::remainingOffsets).sum();
    List<Place> found = scan(parts, limit, full);
    parts.forEach(part -> positions.put(part.partition(), part.cursor()));
    long remaining = parts.stream().mapToLong(PartitionScan::remainingOffsets).sum();
    return new Page<>(
        load(parts, found, form),
        Cursor.text(topic.id(), positions),
        before - remaining,
        parts.stream().mapToLong(PartitionScan::scannedBytes).sum(),
        remaining);
  }

  /// Finds the records of a page, and reserves the memory to load them.
  private List<Place> scan(List<PartitionScan> parts, int limit, boolean full)
      throws InterruptedException {
    long timestampMsMax =
        timeMs != null && query.offset() == null && query.isBackward() ? timeMs : Long.MAX_VALUE;
    var filter = new RecordFilter(query, timestampMsMax, codec, call::zone);
    var waiting =
        new PriorityQueue<>(
            Comparator.comparingLong(PartitionScan::rank)
                .thenComparingInt(PartitionScan::partition));
    parts.stream().filter(part -> part.remainingOffsets() > 0).forEach(waiting::add);
    List<Place> found = new ArrayList<>();
    var pacer = new ScanPacer();
    long bytes = 0;
    long beganNanos = System.nanoTime();
    while (!waiting.isEmpty() && found.size() < limit && bytes < memory.pageBytesMax()) {
      PartitionScan part = waiting.remove();
      if (part.hasHit()) {
        PartitionScan.Hit hit = part.take();
        found.add(new Place(part.partition(), hit.offset()));
        bytes += hit.bytes();
      } else if (part.hasMoved() && System.nanoTime() - beganNanos > PAGE_NANOS) {
        break;
      } else {
        part.advance(filter);
        if (part.scannedBytes() > PACED_BYTES) {
          pacer.pace();
        }
      }
      if (part.remainingOffsets() > 0) {
        waiting.add(part);
      }
    }
    call.holdMemory(memory.hold(full ? bytes : Math.min(bytes, memory.pageBytesMax())));
    return found;
  }

  private <T> List<T> load(List<PartitionScan> parts, List<Place> found, Form<T> form) {
    Map<Integer, SortedSet<Long>> offsets = new HashMap<>();
    found.forEach(
        each -> offsets.computeIfAbsent(each.partition, _ -> new TreeSet<>()).add(each.offset));
    Map<Place, T> records = new HashMap<>();
    for (PartitionScan part : parts) {
      part.load(
          offsets.getOrDefault(part.partition(), new TreeSet<>()),
          record ->
              records.put(
                  new Place(part.partition(), record.offset()),
                  form.of(codec, part.partition(), record)));
    }
    return found.stream().map(records::get).filter(Objects::nonNull).toList();
  }

  /// A partition that the positions lack was added later, so all its records are newer.
  private List<PartitionScan> parts(
      FetchBuffer buffer,
      Map<Integer, Long> positions,
      int limit,
      SortedMap<TopicPartition, Long> ends) {
    SortedMap<TopicPartition, Long> starts = Lookups.offsets(user.admin(), topic, Admin.EARLIEST);
    int hitsMax = Math.clamp(4L * limit / Math.max(1, ends.size()), Math.min(limit, 16), limit);
    List<PartitionScan> parts = new ArrayList<>();
    ends.forEach(
        (partition, end) ->
            parts.add(
                new PartitionScan(
                    reader(partition, buffer),
                    codec,
                    query.isBackward() && !reversed,
                    hitsMax,
                    starts.getOrDefault(partition, 0L),
                    end,
                    positions.getOrDefault(partition.partition(), 0L))));
    return parts;
  }

  private SortedMap<Integer, Long> firstPositions(SortedMap<TopicPartition, Long> ends) {
    int inclusive = query.isBackward() ? 1 : 0;
    // Any later offset may have an earlier timestamp, so a backward scan begins at the end.
    Long time = query.isBackward() ? null : timeMs;
    Map<TopicPartition, Long> byTime =
        time == null ? Map.of() : Lookups.offsets(user.admin(), topic, time);
    SortedMap<Integer, Long> positions = new TreeMap<>();
    ends.forEach(
        (partition, end) -> {
          long position = query.order() == RecordQuery.Order.OLDEST ? 0 : end;
          if (query.offset() != null) {
            position = Math.clamp(query.offset(), 0, Long.MAX_VALUE - 1) + inclusive;
          } else if (time != null) {
            long offset = byTime.getOrDefault(partition, -1L);
            position = offset < 0 ? end : offset;
          }
          positions.put(partition.partition(), position);
        });
    return positions;
  }

  private PartitionReader reader(TopicPartition partition, FetchBuffer buffer) {
    var source = PartitionCursor.Source.of(user.admin(), partition, readsCommitted(), buffer);
    return new PartitionReader(source, memory.recordBytesMax());
  }

  private boolean readsCommitted() {
    return !Boolean.TRUE.equals(query.uncommitted());
  }
}
