package barnabas.console.records;

import static java.util.Objects.requireNonNullElse;

import barnabas.client.Admin;
import barnabas.client.BatchReader;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.console.user.ApiError;
import barnabas.tools.connection.BlockingAdmin;
import barnabas.tools.connection.Lookups;
import barnabas.tools.output.Times;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads pages of a topic's records. A page ends after a short time even if it is empty, so a
/// client shows the progress of a search, and stops it by not asking again. The broker keeps no
/// state between pages. Owned by one request.
public final class RecordScan {
  static final int LIMIT_MAX = 10_000;

  private static final int LIMIT_DEFAULT = 50;
  private static final long PAGE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
  private static final long PAGE_BYTES_MAX =
      Math.min(4 << 20, Runtime.getRuntime().maxMemory() / 256);
  private static final int SHORT_TEXT_LENGTH = 16 << 10;

  private final BlockingAdmin admin;
  private final RecordQuery query;
  private final RecordCodec codec;
  private final RecordFilter filter;
  private final BatchReader batches;
  private final Topology.Topic topic;
  private final List<Integer> offline;

  /// Some records, and where to continue.
  ///
  /// @param cursor for the next page. Going forward, it also gives records that are written later
  /// @param remainingOffsets 0 if the scan has reached the end
  /// @param offlinePartitions those that were left out
  public record RecordPage(
      List<TopicRecord> records,
      String cursor,
      long scannedOffsets,
      long scannedBytes,
      long remainingOffsets,
      List<Integer> offlinePartitions) {}

  private record Place(int partition, long offset) {}

  public RecordScan(BlockingAdmin admin, String name, RecordQuery query, RecordCodec codec) {
    this.admin = admin;
    this.query = query;
    this.codec = codec;
    this.filter = new RecordFilter(query, codec);
    this.batches = new BatchReader(readsCommitted());
    Topology.Topic whole = Lookups.existingTopic(admin, name);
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
  public RecordPage page() {
    int limit = requireNonNullElse(query.limit(), LIMIT_DEFAULT);
    if (limit < 1 || limit > LIMIT_MAX) {
      throw ApiError.invalid("'limit' must be from 1 to " + LIMIT_MAX + ".");
    }
    return page(query.cursor(), limit, Boolean.TRUE.equals(query.full()), ends());
  }

  /// Where the partitions end now.
  SortedMap<TopicPartition, Long> ends() {
    Map<TopicPartition, Long> latest = new TreeMap<>();
    topic
        .partitions()
        .forEach(each -> latest.put(new TopicPartition(topic.name(), each.index()), Admin.LATEST));
    return admin.ask(
        (one, reply) -> {
          if (readsCommitted()) {
            one.listStableOffsets(latest, reply);
          } else {
            one.listOffsets(latest, reply);
          }
        });
  }

  RecordPage page(
      @Nullable String cursor, int limit, boolean full, SortedMap<TopicPartition, Long> ends) {
    SortedMap<Integer, Long> positions = cursor == null ? firstPositions(ends) : parse(cursor);
    List<Lane> lanes = lanes(positions, limit, ends);
    long before = lanes.stream().mapToLong(Lane::remainingOffsets).sum();
    List<Place> found = scan(lanes, limit);
    lanes.forEach(lane -> positions.put(lane.partition(), lane.cursor()));
    long remaining = lanes.stream().mapToLong(Lane::remainingOffsets).sum();
    return new RecordPage(
        load(lanes, found, full ? Integer.MAX_VALUE : SHORT_TEXT_LENGTH),
        positions.entrySet().stream()
            .map(each -> each.getKey() + "_" + each.getValue())
            .collect(Collectors.joining(".")),
        before - remaining,
        lanes.stream().mapToLong(Lane::scannedBytes).sum(),
        remaining,
        offline);
  }

  private List<Place> scan(List<Lane> lanes, int limit) {
    var waiting =
        new PriorityQueue<>(Comparator.comparingLong(Lane::rank).thenComparingInt(Lane::partition));
    lanes.stream().filter(lane -> lane.remainingOffsets() > 0).forEach(waiting::add);
    List<Place> found = new ArrayList<>();
    long bytes = 0;
    long beganNanos = System.nanoTime();
    while (!waiting.isEmpty() && found.size() < limit && bytes < PAGE_BYTES_MAX) {
      Lane lane = waiting.remove();
      if (lane.hasHit()) {
        Lane.Hit hit = lane.take();
        found.add(new Place(lane.partition(), hit.offset()));
        bytes += hit.bytes();
      } else if (lane.wasRead() && System.nanoTime() - beganNanos > PAGE_NANOS) {
        break;
      } else {
        lane.advance(filter);
      }
      if (lane.remainingOffsets() > 0) {
        waiting.add(lane);
      }
    }
    return found;
  }

  private List<TopicRecord> load(List<Lane> lanes, List<Place> found, int lengthMax) {
    Map<Integer, SortedSet<Long>> offsets = new HashMap<>();
    found.forEach(
        each -> offsets.computeIfAbsent(each.partition, _ -> new TreeSet<>()).add(each.offset));
    Map<Place, TopicRecord> records = new HashMap<>();
    for (Lane lane : lanes) {
      lane.load(
          offsets.getOrDefault(lane.partition(), new TreeSet<>()),
          record ->
              records.put(
                  new Place(lane.partition(), record.offset()),
                  codec.show(lane.partition(), record, lengthMax)));
    }
    return found.stream().map(records::get).filter(Objects::nonNull).toList();
  }

  /// A partition that the positions lack was added later, so all its records are newer.
  private List<Lane> lanes(
      Map<Integer, Long> positions, int limit, SortedMap<TopicPartition, Long> ends) {
    SortedMap<TopicPartition, Long> starts = Lookups.offsets(admin, topic, Admin.EARLIEST);
    int hitsMax = Math.clamp(4L * limit / Math.max(1, ends.size()), Math.min(limit, 16), limit);
    List<Lane> lanes = new ArrayList<>();
    ends.forEach(
        (partition, end) ->
            lanes.add(
                new Lane(
                    new PartitionReader(admin, partition, batches),
                    query.isBackward(),
                    hitsMax,
                    starts.getOrDefault(partition, 0L),
                    end,
                    positions.getOrDefault(partition.partition(), 0L))));
    return lanes;
  }

  private SortedMap<Integer, Long> firstPositions(SortedMap<TopicPartition, Long> ends) {
    int inclusive = query.isBackward() ? 1 : 0;
    String time = query.time();
    Map<TopicPartition, Long> byTime =
        time == null
            ? Map.of()
            : Lookups.offsets(
                admin,
                topic,
                Times.toSearchFor("time: ", time, System.currentTimeMillis()) + inclusive);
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

  private boolean readsCommitted() {
    return !Boolean.TRUE.equals(query.uncommitted());
  }

  private static SortedMap<Integer, Long> parse(String cursor) {
    SortedMap<Integer, Long> positions = new TreeMap<>();
    for (String part : cursor.isEmpty() ? List.<String>of() : List.of(cursor.split("\\.", -1))) {
      if (!part.matches("\\d{1,9}_\\d{1,18}")) {
        throw ApiError.invalid("'cursor' is not one that a page has returned.");
      }
      int bar = part.indexOf('_');
      positions.put(Integer.parseInt(part, 0, bar, 10), Long.parseLong(part.substring(bar + 1)));
    }
    return positions;
  }
}
