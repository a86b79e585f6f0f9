package barnabas.sql.plan;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.QueryReader;
import barnabas.sql.engine.Result.Problem;
import barnabas.sql.plan.StreamClocks.Clock;
import barnabas.sql.topic.Gap;
import barnabas.sql.topic.RestoredTopics;
import barnabas.sql.topic.TimestampMerge;
import barnabas.sql.topic.TopicTailer;
import barnabas.sql.topic.Topics;
import barnabas.sql.topic.Upstream;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Reads a query's input topics and tracks its [Watermark]. Owned by one thread.
final class TopicQueryReader implements QueryReader {
  /// A record that is further ahead of the wall clock does not advance stream time, since it would
  /// close all windows permanently.
  static final long FUTURE_MS_MAX = 30 * 60_000;

  private static final int STEP_RECORDS_MAX = 256;
  private static final int STEP_BYTES_MAX = 256 << 10;
  private static final int CATCH_UP_OFFSETS = 50_000;

  private final TopicTailer<InputRecord> tailer;
  private final StreamClocks clocks;
  private final StreamClocks tableClocks = new StreamClocks(Set.of());
  private final Clock stoppedClock = Clock.stopped();
  private final List<Problem> unreported = new ArrayList<>();
  private final Watermark watermark;
  private final List<Flow.Input> inputs;
  private long stepBytes;
  private boolean catchingUp;

  /// Where the partitions ended when the backlog became small. Catching up ends there.
  private @Nullable Map<TopicPartition, Long> backlogEnds;

  private Map<TopicPartition, Long> ticked = Map.of();

  /// @param copies plans further copies of the inputs for other threads; null if their steps must
  ///   run on the reader's thread
  TopicQueryReader(
      Topics topics,
      List<Flow.Input> inputs,
      @Nullable Supplier<List<Flow.Input>> copies,
      Upstream upstream,
      StreamClocks clocks,
      Watermark watermark,
      Predicate<TopicPartition> mine,
      List<String> positions) {
    this.inputs = inputs;
    this.clocks = clocks;
    this.watermark = watermark;
    Map<TopicPartition, Position> known = new HashMap<>();
    positions.stream().map(Position::parse).forEach(each -> known.put(each.partition(), each));
    var restored = new RestoredTopics(topics);
    BiFunction<Topics.Topic, TopicPartition, @Nullable Position> resumed =
        (topic, partition) ->
            known.computeIfPresent(partition, (_, position) -> resume(position, topic, restored));
    List<Flow.Input> streams = select(inputs, false);
    List<Flow.Input> tables = select(inputs, true);
    tailer =
        new TopicTailer<>(
            topics,
            input(
                streams,
                (topic, partition) ->
                    resumed.apply(topic, partition) instanceof Position at ? at.offset() : null,
                partition -> known.get(partition) instanceof Position at ? at.epoch() : -1),
            tables.isEmpty()
                ? null
                : input(
                    tables,
                    (topic, partition) ->
                        resumed.apply(topic, partition) instanceof Position at
                            ? tableStart(at, streams)
                            : null,
                    partition -> known.get(partition) instanceof Position at ? tableEpoch(at) : -1),
            upstream,
            mine);
    tailer.merge().keepOrder();
    tailer
        .merge()
        .decodeAhead(
            new ReadAhead(streams, copies == null ? null : () -> select(copies.get(), false)));
    if (tailer.tables() instanceof TimestampMerge<InputRecord> merge) {
      merge.decodeAhead(
          new ReadAhead(tables, copies == null ? null : () -> select(copies.get(), true)));
    }
  }

  /// See [TimestampMerge#requireOrder].
  void requireOrder() {
    tailer.merge().requireOrder();
  }

  /// Whether a timestamp is too far ahead of the wall clock to advance stream time.
  static boolean isFuture(long timeMs, long nowMs) {
    return timeMs > nowMs + FUTURE_MS_MAX;
  }

  @Override
  public boolean advance(Packet.Output out) {
    boolean moved = tailer.keepUp() && tick();
    unreported.forEach(problem -> out.accept(Packet.done(problem)));
    unreported.clear();
    stepBytes = 0;
    Packet.Output counted =
        packet -> {
          stepBytes += packet.heapBytes();
          out.accept(packet);
        };
    if (tailer.tables() instanceof TimestampMerge<InputRecord> tables) {
      // A table's time expires versions, which the streams' unread rows may need.
      moved |= pass(tables, tailer.hasWaitingRows() ? _ -> stoppedClock : tableClocks::of, counted);
    }
    return pass(tailer.merge(), clocks::of, counted) || moved;
  }

  @Override
  public CompletableFuture<?> available() {
    return tailer.available();
  }

  @Override
  public long watermarkMs() {
    return watermark.timeMs();
  }

  @Override
  public boolean isIdle() {
    return watermark.isIdle();
  }

  @Override
  public boolean isCatchingUp() {
    long tablesLag = tailer.tables() instanceof TimestampMerge<?> tables ? tables.lag() : 0;
    if (tablesLag + tailer.merge().lag() > CATCH_UP_OFFSETS) {
      catchingUp = true;
      backlogEnds = null;
    } else if (catchingUp) {
      backlogEnds = backlogEnds == null ? Map.copyOf(tailer.ends()) : backlogEnds;
      catchingUp = !tailer.merge().hasReached(backlogEnds);
    }
    return catchingUp;
  }

  @Override
  public List<String> positions() {
    if (inputs.stream().anyMatch(each -> each.records().source().isTableOfChanges())) {
      // After a checkpoint beyond a gap, the query would go on.
      tailer.takeMissed().forEach(this::report);
    }
    Map<TopicPartition, Long> shared = new HashMap<>(tailer.tableOffsets());
    shared.keySet().retainAll(tailer.ends().keySet());
    return offsets().entrySet().stream()
        .map(
            each ->
                new Position(
                        each.getKey(),
                        tailer.topic(each.getKey()).id(),
                        each.getValue(),
                        clocks.of(each.getKey()).timeMs(),
                        shared.get(each.getKey()),
                        tailer.epoch(each.getKey()),
                        shared.containsKey(each.getKey()) ? tailer.tableEpoch(each.getKey()) : -1)
                    .toString())
        .toList();
  }

  @Override
  public Map<TopicPartition, Long> offsets() {
    return tailer.offsets();
  }

  @Override
  public void close() {
    tailer.close();
  }

  private static List<Flow.Input> select(List<Flow.Input> inputs, boolean lookedUp) {
    return inputs.stream().filter(input -> input.lookedUp() == lookedUp).toList();
  }

  private static TopicTailer.Input<InputRecord> input(
      List<Flow.Input> inputs,
      BiFunction<Topics.Topic, TopicPartition, @Nullable Long> starts,
      ToIntFunction<TopicPartition> epochs) {
    return new TopicTailer.Input<>(
        inputs.stream().map(Flow.Input::topic).distinct().toList(),
        starts,
        epochs,
        record -> DecodedRecord.of(inputs, record));
  }

  /// @return null if the position belongs to a deleted topic
  private @Nullable Position resume(
      Position position, Topics.Topic topic, RestoredTopics restored) {
    TopicPartition partition = position.partition();
    long readOffset =
        Math.max(position.offset(), Objects.requireNonNullElse(position.tableOffset(), 0L));
    if (!position.topicId().equals(topic.id())
        && !restored.continues(partition, position.topicId(), readOffset)) {
      unreported.add(
          dropped(
              partition,
              position.offset(),
              "The topic was deleted here, and created again. The query reads the new one from its start, and keeps its state."));
      return null;
    }
    clocks.of(partition).raise(position.streamTimeMs());
    // Restored batches have new leader epochs.
    return position.topicId().equals(topic.id()) ? position : position.withoutEpochs();
  }

  private static int tableEpoch(Position position) {
    return position.tableOffset() == null ? position.epoch() : position.tableEpoch();
  }

  /// @return null for a new query's table, even if a stream begins at the end of the same topic
  private static @Nullable Long tableStart(Position position, List<Flow.Input> streams) {
    if (position.tableOffset() != null) {
      return position.tableOffset();
    }
    boolean shared =
        streams.stream().anyMatch(each -> each.topic().equals(position.partition().topic()));
    return shared && position.streamTimeMs() == Long.MIN_VALUE ? null : position.offset();
  }

  /// @return whether the step has passed on any record
  private boolean pass(
      TimestampMerge<InputRecord> merge, Function<TopicPartition, Clock> clock, Packet.Output out) {
    for (int count = 0; count < STEP_RECORDS_MAX && stepBytes < STEP_BYTES_MAX; count++) {
      InputRecord next = merge.next();
      if (next == null) {
        return count > 0;
      }
      watermark.markBusy();
      next.pass(clock.apply(next.partition()), merge.polledMs(), out);
    }
    return true;
  }

  private static Problem dropped(TopicPartition partition, long offset, String reason) {
    return new Problem(Problem.Kind.DROPPED, partition, offset, reason);
  }

  /// A table of changes can't go on, since the gap may have had deletes or a TRUNCATE.
  private void report(TopicPartition partition, Gap gap) {
    String reason =
        gap.end() - gap.start() + " offsets from here on were deleted before the query read them.";
    Problem problem = dropped(partition, gap.start(), reason);
    if (inputs.stream()
        .anyMatch(
            each ->
                each.topic().equals(partition.topic())
                    && each.records().source().isTableOfChanges())) {
      throw SqlRefusal.invalid(
          problem + " Its rows would differ from the database's. DROP it, and create it again.");
    }
    unreported.add(problem);
  }

  /// @return whether it has advanced since the last one, even if only past transaction markers
  private boolean tick() {
    tailer.takeMissed().forEach(this::report);
    List<Watermark.Partition> partitions = new ArrayList<>();
    for (Map.Entry<TopicPartition, Long> end : tailer.ends().entrySet()) {
      Clock clock = clocks.of(end.getKey());
      boolean behind = tailer.merge().position(end.getKey()) < end.getValue();
      partitions.add(new Watermark.Partition(clock.timeMs(), clock.takeActive() || behind));
    }
    watermark.update(partitions);
    Map<TopicPartition, Long> before = ticked;
    ticked = offsets();
    return !ticked.equals(before);
  }
}
