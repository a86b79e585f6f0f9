package barnabas.sql.topic;

import static java.util.Objects.requireNonNull;

import barnabas.application.Consumer;
import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.type.SqlRefusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The records of several partitions in one sequence, oldest first. It waits for a partition that
/// is known to have more, as Kafka Streams does, so the same records always give the same sequence.
/// Owned by one thread.
///
/// @param <T> a record as its owner reads it
public final class Merge<T extends Merge.Timed> implements AutoCloseable {
  /// What one fetch brings of all partitions together, about.
  private static final int FETCH_BYTES = 4 << 20;

  private static final int LANE_BYTES_MIN = 16 << 10;
  private static final int RECORD_OVERHEAD_BYTES = 16;
  private static final int POLL_RECORDS_MAX = 2_000;

  /// Transaction markers end no poll, so only its timeout shows that they were passed.
  private static final Duration WAIT_BEHIND = Duration.ofMillis(10);

  private static final Duration WAIT = Duration.ofMillis(250);

  private static final Duration SILENCE = Duration.ofSeconds(30);

  private final Consumer consumer;
  private final Function<Received, T> reading;
  private final boolean bounded;
  private final int laneBytesMax;
  private final Map<TopicPartition, Lane> lanes = new LinkedHashMap<>();
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(
          Comparator.<Head>comparingLong(head -> head.value.timeMs())
              .thenComparingInt(head -> head.lane.rank));
  private CompletableFuture<List<Received>> poll;

  /// Lanes that are empty and behind their end.
  private int starving;

  private long polledMs;

  /// What has a place in time.
  public interface Timed {
    long timeMs();
  }

  /// A record as it is.
  public record Plain(Received record) implements Timed {
    @Override
    public long timeMs() {
      return record.timestampMs();
    }
  }

  /// @param starts of equally old records, that of the earlier partition in this map comes first
  /// @param ends where the partitions are known to end now
  /// @param bounded whether it stops there
  public Merge(
      Topics topics,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends,
      boolean bounded,
      Function<Received, T> reading) {
    this.reading = reading;
    this.bounded = bounded;
    laneBytesMax =
        Math.clamp(FETCH_BYTES / Math.max(1, starts.size()), LANE_BYTES_MIN, FETCH_BYTES / 4);
    consumer =
        topics
            .cluster()
            .consumer(
                Map.of(
                    "isolation.level",
                    "read_committed",
                    "auto.offset.reset",
                    "earliest",
                    "allow.auto.create.topics",
                    "false",
                    "fetch.max.wait.ms",
                    bounded ? "5" : "250",
                    "fetch.max.bytes",
                    Integer.toString(2 * FETCH_BYTES),
                    "max.partition.fetch.bytes",
                    Integer.toString(laneBytesMax),
                    "max.poll.records",
                    Integer.toString(POLL_RECORDS_MAX)));
    add(starts);
    expect(ends);
    poll = pollAgain();
  }

  /// Reads further partitions.
  public void add(Map<TopicPartition, Long> starts) {
    starts.forEach(
        (partition, offset) -> lanes.put(partition, new Lane(partition, lanes.size(), offset)));
    consumer.assign(lanes.keySet());
    starts.forEach(consumer::seek);
  }

  /// Learns where partitions end now.
  public void expect(Map<TopicPartition, Long> ends) {
    ends.forEach((partition, end) -> lane(partition).end = end);
    countStarving();
  }

  /// Never waits for the network.
  ///
  /// @return null if the next one is not here yet, or there is none
  /// @throws SqlRefusal if the broker refuses for good
  public @Nullable T next() {
    if ((starving > 0 || heads.isEmpty()) && poll.isDone()) {
      distribute(Topics.await(poll));
      poll = pollAgain();
    }
    Head head = starving > 0 ? null : heads.poll();
    if (head == null) {
      return null;
    }
    Lane lane = head.lane;
    lane.bytes -= bytes(lane.records.remove());
    if (lane.paused && lane.bytes < laneBytesMax / 2 && lane.fetched < lane.end) {
      pause(lane, false);
    }
    if (!lane.records.isEmpty()) {
      heads.add(new Head(lane, reading.apply(lane.records.element())));
    } else if (lane.fetched < lane.end) {
      starving++;
    }
    return head.value;
  }

  /// Waits for the next record that is known to be there.
  ///
  /// @return null at the end
  /// @throws SqlRefusal if it does not come
  public @Nullable T await() {
    T next = next();
    long sinceNanos = next == null ? System.nanoTime() : 0;
    while (next == null && !isAtEnd()) {
      if (System.nanoTime() - sinceNanos > SILENCE.toNanos()) {
        throw new SqlRefusal(
            SqlRefusal.Kind.UNAVAILABLE,
            "The cluster has given no record for " + SILENCE.toSeconds() + " s.");
      }
      available().join();
      next = next();
    }
    return next;
  }

  /// Completes when [#next] is worth calling again, and several times a second.
  public CompletableFuture<?> available() {
    return starving == 0 && !heads.isEmpty()
        ? CompletableFuture.completedFuture(true)
        : poll.handle((_, _) -> true);
  }

  /// The next offset that it gives of a partition.
  public long position(TopicPartition partition) {
    Lane lane = lane(partition);
    return lane.records.isEmpty() ? lane.fetched : lane.records.element().offset();
  }

  /// Whether it has given all up to these offsets.
  public boolean hasReached(Map<TopicPartition, Long> offsets) {
    return offsets.entrySet().stream().allMatch(each -> position(each.getKey()) >= each.getValue());
  }

  /// Whether it has given all that is known to be there.
  public boolean isAtEnd() {
    return starving == 0 && heads.isEmpty();
  }

  /// By the wall clock: all that it has given was in the log before.
  public long polledMs() {
    return polledMs;
  }

  @Override
  public void close() {
    consumer.close();
  }

  private void distribute(List<Received> records) {
    polledMs = System.currentTimeMillis();
    for (Received record : records) {
      Lane lane = lane(record.partition());
      lane.fetched = record.offset() + 1;
      lane.fed = true;
      if (!bounded || record.offset() < lane.end) {
        if (lane.records.isEmpty()) {
          heads.add(new Head(lane, reading.apply(record)));
        }
        lane.records.add(record);
        lane.bytes += bytes(record);
      }
    }
    if (records.size() < POLL_RECORDS_MAX) {
      passMarkers();
    }
    countStarving();
  }

  /// Needs that no poll is under way, whose records the positions would pass too.
  private void passMarkers() {
    Map<Lane, CompletableFuture<Long>> positions = new LinkedHashMap<>();
    for (Lane lane : lanes.values()) {
      if (lane.fed || lane.fetched < lane.end) {
        lane.fed = false;
        positions.put(lane, consumer.position(lane.partition));
      }
    }
    positions.forEach(
        (lane, position) -> lane.fetched = Math.max(lane.fetched, Topics.await(position)));
  }

  /// A fetch of quiet partitions alone would wait at the broker, and hold up those with a backlog.
  private CompletableFuture<List<Received>> pollAgain() {
    long lagMax =
        lanes.values().stream().mapToLong(lane -> lane.end - lane.fetched).max().orElse(0);
    for (Lane lane : lanes.values()) {
      pause(
          lane,
          lane.bytes >= laneBytesMax
              || (lane.fetched >= lane.end && (bounded || lagMax > POLL_RECORDS_MAX)));
    }
    return consumer.pollLater(lagMax > 0 ? WAIT_BEHIND : WAIT);
  }

  private void pause(Lane lane, boolean paused) {
    if (paused && !lane.paused) {
      consumer.pause(List.of(lane.partition));
    } else if (!paused && lane.paused) {
      consumer.resume(List.of(lane.partition));
    }
    lane.paused = paused;
  }

  private void countStarving() {
    starving =
        (int)
            lanes.values().stream()
                .filter(lane -> lane.records.isEmpty() && lane.fetched < lane.end)
                .count();
  }

  private Lane lane(TopicPartition partition) {
    return requireNonNull(lanes.get(partition));
  }

  private static int bytes(Received record) {
    return RECORD_OVERHEAD_BYTES
        + (record.key() == null ? 0 : record.key().remaining())
        + (record.value() == null ? 0 : record.value().remaining());
  }

  /// One partition, and what waits of it.
  private static final class Lane {
    private final TopicPartition partition;
    private final int rank;
    private final ArrayDeque<Received> records = new ArrayDeque<>();
    private long bytes;
    private long fetched;
    private long end;
    private boolean paused;

    /// Whether it has had records since its position was asked for.
    private boolean fed;

    Lane(TopicPartition partition, int rank, long start) {
      this.partition = partition;
      this.rank = rank;
      this.fetched = start;
    }
  }

  /// The first record of a lane.
  private final class Head {
    private final Lane lane;
    private final T value;

    Head(Lane lane, T value) {
      this.lane = lane;
      this.value = value;
    }
  }
}
