package barnabas.sql.topic;

import static barnabas.record.Record.HEAP_OVERHEAD_BYTES;
import static barnabas.sql.topic.RecordHeap.bytes;
import static java.util.Objects.requireNonNull;

import barnabas.application.Consumer;
import barnabas.application.Received;
import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import barnabas.sql.type.SqlRefusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Merges the records of several partitions in timestamp order. Like Kafka Streams, it waits for a
/// partition that is known to have more records, so the same input always produces the same order.
/// Without [#keepOrder], it stops waiting when its memory is exhausted. Owned by one thread.
///
/// @param <T> a record as decoded by the owner
public final class TimestampMerge<T extends Timed> implements AutoCloseable {
  private static final int FETCHES_AHEAD = 3;

  /// Memory is released in steps, since all readers of the process share its counter.
  private static final int RELEASED_BYTES_MIN = 16 << 10;

  private static final long HELD_BYTES_MAX = 32 << 20;

  /// A lag of more offsets than this is a backlog.
  private static final int LAG_MAX = 2_000;

  /// Transaction markers end no poll, so only its timeout shows that they were passed.
  private static final Duration WAIT_BEHIND = Duration.ofMillis(10);

  private static final Duration WAIT = Duration.ofMillis(250);
  private static final Duration SILENCE = Duration.ofSeconds(30);

  private static final AtomicInteger CLIENT_SCANS = new AtomicInteger();

  private final Topics topics;
  private final ReaderMemory.Budget budget;
  private final ReaderMemory memory;
  private final Consumer consumer;
  private final Function<Received, T> reading;
  private final Ending ending;
  private final int fetchBytes;
  private final Map<TopicPartition, Lane> lanes = new LinkedHashMap<>();
  private final Map<TopicPartition, Gap> gaps = new TreeMap<>();
  private final PriorityQueue<Head<T>> heads = new PriorityQueue<>();
  private final Deque<Runnable> chunks = new ArrayDeque<>();
  private Poll poll;
  private @Nullable ChunkDecoder<T> ahead;
  private boolean evicts;
  private boolean requiresOrder;

  /// The number of lanes that are empty but have not reached their end.
  private int starving;

  /// The number of lanes that have reached their [#limit].
  private int limited;

  private long heldBytes;

  /// The size of the returned records that still count. The last one counts until the owner asks
  /// for the next.
  private long givenBytes;

  private long polledMs;

  /// Whether it counts in [#CLIENT_SCANS].
  private boolean scans;

  /// @param starts of equally old records, that of the earlier partition in this map comes first
  /// @param ends where the partitions are known to end now
  public TimestampMerge(
      Topics topics,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Long> ends,
      Ending ending,
      Function<Received, T> reading) {
    this(topics, starts, Map.of(), ends, ending, reading);
  }

  /// @param epochs the starts' leader epochs, where known
  TimestampMerge(
      Topics topics,
      Map<TopicPartition, Long> starts,
      Map<TopicPartition, Integer> epochs,
      Map<TopicPartition, Long> ends,
      Ending ending,
      Function<Received, T> reading) {
    this.topics = topics;
    budget = topics.budget();
    memory = new ReaderMemory(budget);
    this.reading = reading;
    this.ending = ending;
    scans = budget.equals(ReaderMemory.CLIENTS) && ending == Ending.STOPS;
    FetchSizes sizes = scans && CLIENT_SCANS.get() > 1 ? FetchSizes.CROWDED : FetchSizes.USUAL;
    fetchBytes = sizes.partitionBytes(starts.size());
    consumer =
        topics.cluster().consumer(sizes.settings(starts.size(), ending == Ending.GOES_ON), memory);
    add(starts, epochs);
    expect(ends);
    poll = pollAgain();
    CLIENT_SCANS.addAndGet(scans ? 1 : 0);
  }

  /// Whether the readers of this process hold more than their budget, as when their clients stall.
  public static boolean isOverdrawn() {
    return ReaderMemory.CLIENTS.isExceeded();
  }

  /// From now on, other threads decode a backlog. Queries of the SQL server's clients stay on their
  /// own thread, where their user's quota is counted.
  public void decodeAhead(ChunkDecoder<T> decoder) {
    ahead = budget.equals(ReaderMemory.INTERNAL) ? decoder : null;
  }

  /// From now on, a lack of memory evicts buffered records, which are fetched again later. Not for
  /// a client's query, whose results no other query reads.
  public void keepOrder() {
    evicts |= budget.waitMax() == null;
  }

  /// As [#keepOrder], for any query. Records beyond the known ends wait for [#expect], since other
  /// partitions may have grown too.
  public void requireOrder() {
    evicts = true;
    requiresOrder = true;
  }

  /// Reads further partitions.
  void add(Map<TopicPartition, Long> starts, Map<TopicPartition, Integer> epochs) {
    starts.forEach(
        (partition, offset) -> lanes.put(partition, new Lane(partition, lanes.size(), offset)));
    consumer.assign(lanes.keySet());
    starts.keySet().forEach(each -> lane(each).seek(epochs.getOrDefault(each, -1)));
  }

  /// Learns where partitions end now.
  public void expect(Map<TopicPartition, Long> ends) {
    List<TopicPartition> grown = new ArrayList<>();
    ends.forEach(
        (partition, end) -> {
          Lane lane = lane(partition);
          if (lane.fetched >= lane.end && lane.fetched < end && lane.wantsRecords()) {
            grown.add(partition);
          }
          boolean obeysEnd = ending == Ending.WAITS || requiresOrder || lane.limit < Long.MAX_VALUE;
          lane.truncated = obeysEnd && end < lane.fetched && (lane.truncated || end < lane.end);
          lane.end = end;
        });
    // Otherwise they would wait for the timeout of the poll in flight.
    consumer.resume(grown);
    offerAll();
  }

  /// Pauses once all records before these offsets are given. Until then, later records take part.
  void limit(Map<TopicPartition, Long> offsets) {
    offsets.forEach((partition, offset) -> lane(partition).limit = offset);
    offerAll();
  }

  /// Never waits for the network.
  ///
  /// @return null if the next one is not here yet, or there is none
  /// @throws SqlRefusal if the broker returns a permanent error, or no memory becomes free
  public @Nullable T next() {
    if (givenBytes > RELEASED_BYTES_MIN || !canGive()) {
      memory.addPolled(-givenBytes);
      givenBytes = 0;
    }
    if (poll.result().isDone() && (!canGive() || !isFull())) {
      distribute(poll.take());
      if (evicts && starving > 0 && isFull()) {
        long keptBytes = heldBytes / 2 / lanes.size();
        lanes.values().stream()
            .filter(lane -> lane.bytes > keptBytes)
            .forEach(lane -> evict(lane, keptBytes));
        offerAll();
      }
      poll = pollAgain();
    }
    if (!canGive()) {
      memory.requireProgress();
      return null;
    }
    Head<T> head = heads.remove();
    Lane lane = head.lane;
    if (head.value == null) {
      consumer.resume(List.of(lane.partition));
    } else {
      lane.records.remove();
      lane.epochs.removeFirst();
      givenBytes += head.bytes;
      topics.countRead(head.bytes - HEAP_OVERHEAD_BYTES);
      hold(lane, -head.bytes);
    }
    lane.offered = false;
    offer(lane);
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
        throw SqlRefusal.unavailable(
            "The cluster has returned no record for " + SILENCE.toSeconds() + " s.");
      }
      Topics.awaitCancellably(available());
      next = next();
    }
    return next;
  }

  /// Completes when [#next] is worth calling again, and several times a second.
  public CompletableFuture<?> available() {
    return canGive()
        ? CompletableFuture.completedFuture(true)
        : poll.result().handle((_, _) -> true);
  }

  /// The next offset that it gives of a partition.
  public long position(TopicPartition partition) {
    Lane lane = lane(partition);
    return lane.records.isEmpty() ? lane.fetched : lane.records.element().offset();
  }

  /// At least the leader epoch of the offset before the [#position]; -1 if unknown.
  public int epoch(TopicPartition partition) {
    return lane(partition).epochs.before(0);
  }

  /// The number of offsets before the known ends that have not been fetched.
  public long lag() {
    return lanes.values().stream().mapToLong(lane -> Math.max(0, lane.end - lane.fetched)).sum();
  }

  /// Whether it has given all up to these offsets.
  public boolean hasReached(Map<TopicPartition, Long> offsets) {
    return offsets.entrySet().stream().allMatch(each -> position(each.getKey()) >= each.getValue());
  }

  /// Whether it has given all that is known to be there.
  public boolean isAtEnd() {
    return (starving == 0 && heads.isEmpty()) || limited == lanes.size();
  }

  /// Whether it has nothing to give but records beyond the known ends.
  public boolean holdsRecordsBack() {
    return heldBytes > 0 && isAtEnd();
  }

  /// The wall-clock time of the last poll. All returned records were in the log before it.
  public long polledMs() {
    return polledMs;
  }

  /// Each partition's widest gap since the last call. Retention may have made it, but also
  /// compaction or an aborted transaction.
  public Map<TopicPartition, Gap> takeGaps() {
    Map<TopicPartition, Gap> taken = new TreeMap<>(gaps);
    gaps.clear();
    return taken;
  }

  @Override
  public void close() {
    lanes.values().forEach(lane -> lane.decoder.cancel(true));
    CLIENT_SCANS.addAndGet(scans ? -1 : 0);
    scans = false;
    poll.end();
    memory.close();
    consumer.close();
  }

  private boolean canGive() {
    return !heads.isEmpty() && limited < lanes.size() && (starving == 0 || (!evicts && isFull()));
  }

  private boolean isFull() {
    return heldBytes > HELD_BYTES_MAX
        || (heldBytes > FetchSizes.USUAL.totalBytes() && budget.isHalfUsed())
        || (heldBytes > 0 && memory.isStarved());
  }

  private void distribute(Poll.Result polled) {
    polledMs = System.currentTimeMillis();
    polled.epochs().forEach((partition, epoch) -> lane(partition).setEpoch(epoch));
    Lane lane = null;
    for (Received record : polled.records()) {
      if (lane == null || !lane.partition.equals(record.partition())) {
        lane = lane(record.partition());
      }
      skipTo(lane, record.offset());
      lane.fetched++;
      lane.truncated = false;
      if (ending != Ending.STOPS || record.offset() < lane.end) {
        lane.records.add(record);
        hold(lane, bytes(record));
      } else {
        memory.addPolled(-bytes(record));
      }
    }
    polled.positions().forEach((partition, position) -> skipTo(lane(partition), position));
    offerAll();
  }

  /// Called between two polls. An evicted first record keeps its place among the heads.
  private void evict(Lane lane, long keptBytes) {
    while (lane.bytes > keptBytes) {
      Received last = lane.records.removeLast();
      lane.fetched = last.offset();
      hold(lane, -bytes(last));
      memory.addPolled(-bytes(last));
    }
    lane.seek(lane.epochs.before(lane.records.size()));
    RecordHeap.compact(lane.records);
    lane.decoder.cancel(false);
    lane.evicted = true;
    Head<T> head = heads.stream().filter(each -> each.lane == lane).findAny().orElse(null);
    heads.removeIf(each -> each.lane == lane);
    if (head != null && lane.records.isEmpty()) {
      heads.add(new Head<>(lane, null, head.timeMs, 0));
    } else {
      lane.offered = false;
    }
  }

  private void skipTo(Lane lane, long offset) {
    if (offset > lane.fetched) {
      gaps.merge(lane.partition, new Gap(lane.fetched, offset), Gap::wider);
    }
    lane.truncated &= offset >= lane.fetched;
    lane.fetched = offset;
  }

  /// A fetch of quiet partitions alone would wait at the broker, and hold up those with a backlog.
  private Poll pollAgain() {
    long lagMax =
        lanes.values().stream().mapToLong(lane -> lane.end - lane.fetched).max().orElse(0);
    // Records beyond the ends must not take the memory that an eviction has freed.
    boolean savesMemory = evicts && starving > 0 && budget.isHalfUsed();
    boolean tails = ending == Ending.GOES_ON && lagMax <= LAG_MAX && !savesMemory;
    List<TopicPartition> wanted = new ArrayList<>();
    List<TopicPartition> resting = new ArrayList<>();
    List<TopicPartition> behind = new ArrayList<>();
    for (Lane lane : lanes.values()) {
      boolean done = !lane.isBehind() && !tails;
      (done || !lane.wantsRecords() ? resting : wanted).add(lane.partition);
      if (lane.isBehind() || (!done && lane.epochs.before(0) < 0)) {
        behind.add(lane.partition);
      }
    }
    consumer.pause(resting);
    consumer.resume(wanted);
    Duration wait = lagMax > 0 || heldBytes >= fetchBytes ? WAIT_BEHIND : WAIT;
    return new Poll(consumer, memory, wanted, behind, wait);
  }

  private void offerAll() {
    starving = 0;
    lanes.values().forEach(this::offer);
  }

  private void offer(Lane lane) {
    Received first = lane.records.peek();
    if (lane.atLimit != lane.isAtLimit(first)) {
      lane.atLimit = !lane.atLimit;
      limited += lane.atLimit ? 1 : -1;
    }
    if (lane.offered) {
      return;
    } else if (first == null) {
      lane.evicted = false;
      starving += lane.isBehind() ? 1 : 0;
    } else if ((ending != Ending.WAITS && !requiresOrder) || lane.isBeforeEnd(first)) {
      lane.offered = true;
      heads.add(ahead == null ? lane.decode(first) : lane.decoder.first(lane.records));
    }
  }

  private void hold(Lane lane, long bytes) {
    lane.bytes += bytes;
    heldBytes += bytes;
  }

  private Lane lane(TopicPartition partition) {
    return requireNonNull(lanes.get(partition));
  }

  /// One partition and its buffered records.
  private final class Lane {
    private final TopicPartition partition;
    private final int rank;
    private final ArrayDeque<Received> records = new ArrayDeque<>();
    private final PartitionDecoder<Head<T>> decoder =
        new PartitionDecoder<>(this::decode, this::decodeAhead, fetchBytes, chunks);
    private final BufferedEpochs epochs = new BufferedEpochs();
    private long bytes;
    private long fetched;
    private long end;
    private long limit = Long.MAX_VALUE;
    private boolean atLimit;

    /// Whether the end has fallen below [#fetched], and the consumer has yet to go back.
    private boolean truncated;

    /// Whether its first record is among the heads.
    private boolean offered;

    /// After an eviction, it fetches only when its next record is needed.
    private boolean evicted;

    Lane(TopicPartition partition, int rank, long start) {
      this.partition = partition;
      this.rank = rank;
      this.fetched = start;
    }

    void seek(int epoch) {
      setEpoch(epoch);
      consumer.seek(partition, new CommittedOffset(fetched, epoch, ""));
    }

    void setEpoch(int epoch) {
      epochs.setFrom(records.size(), epoch);
    }

    /// Other threads drain a backlog quickly, and must have records until the next fetch arrives.
    boolean wantsRecords() {
      return !evicted
          && bytes < (ahead == null || budget.isHalfUsed() ? 1L : FETCHES_AHEAD) * fetchBytes;
    }

    boolean isBehind() {
      return fetched < end || truncated;
    }

    boolean isAtLimit(@Nullable Received first) {
      return fetched >= limit
          && (first == null || (!truncated && fetched > limit && first.offset() >= limit));
    }

    boolean isBeforeEnd(Received record) {
      return truncated || fetched <= end || record.offset() < end;
    }

    Head<T> decode(Received record) {
      return head(reading.apply(record), bytes(record));
    }

    ChunkDecoder.Chunk<Head<T>> decodeAhead(List<Received> chunk, long bytesMax) {
      ChunkDecoder.Chunk<T> decoded = requireNonNull(ahead).decode(chunk, bytesMax);
      long[] sizes = new long[decoded.size()];
      Arrays.setAll(sizes, at -> bytes(chunk.get(at)));
      return new ChunkDecoder.Chunk<>(
          sizes.length, at -> head(decoded.values().apply(at), sizes[at]));
    }

    private Head<T> head(T value, long recordBytes) {
      return new Head<>(this, value, value.timeMs(), recordBytes);
    }
  }

  /// The first record of a lane. Its value is null if it was evicted.
  private record Head<T extends Timed>(
      TimestampMerge<T>.Lane lane, @Nullable T value, long timeMs, long bytes)
      implements Comparable<Head<T>> {
    @Override
    public int compareTo(Head<T> other) {
      return timeMs == other.timeMs
          ? Integer.compare(lane.rank, other.lane.rank)
          : Long.compare(timeMs, other.timeMs);
    }
  }
}
