package barnabas.sql.plan;

import barnabas.client.TopicPartition;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.QueryReader;
import barnabas.sql.engine.Result.Problem;
import barnabas.sql.plan.StreamClocks.Clock;
import barnabas.sql.topic.RestoredTopics;
import barnabas.sql.topic.TopicTailer;
import barnabas.sql.topic.Topics;
import barnabas.sql.topic.Upstream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a query's input topics and tracks its [Watermark]. Owned by one thread.
final class TopicQueryReader implements QueryReader {
  /// A record that is further ahead of the wall clock does not advance stream time, since it would
  /// close all windows permanently.
  static final long FUTURE_MS_MAX = 30 * 60_000;

  private static final int STEP_RECORDS_MAX = 256;
  private static final int STEP_BYTES_MAX = 256 << 10;
  private static final int CATCH_UP_OFFSETS = 50_000;

  private final List<Flow.Input> inputs;
  private final TopicTailer<InputRecord> tailer;
  private final StreamClocks clocks;
  private final List<Problem> unreported = new ArrayList<>();
  private final Watermark watermark;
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
    tailer =
        new TopicTailer<>(
            topics,
            // Of two records with the same time, that of a joined table comes first.
            inputs.stream()
                .sorted(Comparator.comparing(input -> !input.lookedUp()))
                .map(Flow.Input::topic)
                .distinct()
                .toList(),
            upstream,
            mine,
            (topic, partition) -> {
              Position position = known.get(partition);
              if (position == null) {
                return null;
              } else if (!position.topicId().equals(topic.id())
                  && !restored.continues(partition, position.topicId(), position.offset())) {
                unreported.add(
                    dropped(
                        partition,
                        position.offset(),
                        "The topic was deleted here, and created again. The query reads the new one from its start, and keeps its state."));
                return null;
              }
              clocks.of(partition).raise(position.streamTimeMs());
              return position.offset();
            },
            record -> DecodedRecord.of(inputs, record));
    tailer.merge().decodeAhead(new ReadAhead(inputs, copies));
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
    for (int count = 0; count < STEP_RECORDS_MAX && stepBytes < STEP_BYTES_MAX; count++) {
      InputRecord next = tailer.merge().next();
      if (next == null) {
        return moved || count > 0;
      }
      watermark.markBusy();
      Clock clock = clocks.of(next.partition());
      clock.limitTo(tailer.streamTimeMsMax(next.partition()));
      next.pass(clock, tailer.merge().polledMs(), counted);
    }
    return true;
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
    if (tailer.merge().lag() > CATCH_UP_OFFSETS) {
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
    return offsets().entrySet().stream()
        .map(
            each ->
                new Position(
                        each.getKey(),
                        tailer.topic(each.getKey()).id(),
                        each.getValue(),
                        clocks.of(each.getKey()).timeMs())
                    .toString())
        .toList();
  }

  @Override
  public Map<TopicPartition, Long> offsets() {
    Map<TopicPartition, Long> offsets = new TreeMap<>();
    tailer
        .ends()
        .keySet()
        .forEach(partition -> offsets.put(partition, tailer.merge().position(partition)));
    return offsets;
  }

  @Override
  public void close() {
    tailer.close();
  }

  private static Problem dropped(TopicPartition partition, long offset, String reason) {
    return new Problem(Problem.Kind.DROPPED, partition, offset, reason);
  }

  /// @return whether it has advanced since the last one, even if only past transaction markers
  private boolean tick() {
    tailer
        .takeMissed()
        .forEach(
            (partition, gap) ->
                unreported.add(
                    dropped(
                        partition,
                        gap.start(),
                        gap.end()
                            - gap.start()
                            + " offsets from here on were deleted before the query read them.")));
    List<Watermark.Partition> partitions = new ArrayList<>();
    for (Map.Entry<TopicPartition, Long> end : tailer.ends().entrySet()) {
      String topic = end.getKey().topic();
      Clock clock = clocks.of(end.getKey());
      boolean active = clock.takeActive();
      if (inputs.stream().anyMatch(input -> !input.lookedUp() && input.topic().equals(topic))) {
        boolean behind = tailer.merge().position(end.getKey()) < end.getValue();
        partitions.add(new Watermark.Partition(clock.timeMs(), active || behind));
      }
    }
    watermark.update(partitions);
    Map<TopicPartition, Long> before = ticked;
    ticked = offsets();
    return !ticked.equals(before);
  }
}
