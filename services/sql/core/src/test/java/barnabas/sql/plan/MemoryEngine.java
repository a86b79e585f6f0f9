package barnabas.sql.plan;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.application.Received;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Result;
import barnabas.sql.engine.Stage;
import barnabas.sql.engine.Wait;
import barnabas.sql.expression.RawTextCodec;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Source;
import barnabas.sql.type.Values;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs one query in memory, by default on topics of one partition. Owned by the test's thread.
final class MemoryEngine {
  private static final Place INTAKE = new Place(-1, ByteBuffer.allocate(0));

  /// The wall clock.
  static final long NOW_MS = 1_800_000_000_000L;

  private final Flow flow;
  private final @Nullable Source sink;
  private final StreamClocks streamClocks;
  private final Map<TopicPartition, StreamClocks.Clock> clocks = new HashMap<>();
  private final Map<String, Long> offsets = new HashMap<>();
  private final Map<Place, Map<byte[], byte[]>> slots = new HashMap<>();
  private final TreeSet<Timer> timers =
      new TreeSet<>(
          Comparator.comparingInt((Timer timer) -> timer.place.stage)
              .thenComparingLong(Timer::timeMs)
              .thenComparing(timer -> timer.place.key));

  /// Only packets with the same sender and receiver are sure to keep their order.
  private final Map<List<Place>, ArrayDeque<Packet>> channels = new LinkedHashMap<>();

  private final List<Change> changes = new ArrayList<>();
  private final List<Result.Problem> problems = new ArrayList<>();
  private final List<ProducerRecord> deadLetters = new ArrayList<>();
  private final List<ProducerRecord> written = new ArrayList<>();
  private long watermarkMs = Long.MIN_VALUE;

  /// @param script as [Script#job] takes it
  MemoryEngine(String script) {
    this(Script.job(script));
  }

  MemoryEngine(Jobs.Parsed job) {
    flow = job.flow();
    streamClocks = flow.clocks();
    sink = job.sink();
  }

  /// @param queries as in `Job.upstream`
  MemoryEngine after(String... queries) {
    flow.setUpstream(Wait.decode(List.of(queries)));
    return this;
  }

  /// Reads a record, and lets all stages do what follows from it.
  MemoryEngine send(String topic, @Nullable String key, @Nullable String value, long timeMs) {
    read(topic, key, value, timeMs);
    deliver();
    return this;
  }

  /// As [#send], to any partition.
  MemoryEngine send(String topic, int partition, String key, String value, long timeMs) {
    return send(
        new Received(
            new TopicPartition(topic, partition),
            0,
            timeMs,
            UTF_8.encode(key),
            UTF_8.encode(value),
            List.of()));
  }

  /// As [#send], for a record with any bytes and headers.
  MemoryEngine send(Received record) {
    read(record);
    deliver();
    return this;
  }

  /// Reads a record, whose packets wait.
  void read(String topic, @Nullable String key, @Nullable String value, long timeMs) {
    long offset = offsets.merge(topic, 1L, Long::sum) - 1;
    read(record(topic, offset, key, value, timeMs));
  }

  private void read(Received record) {
    String topic = record.partition().topic();
    StreamClocks.Clock clock = clocks.computeIfAbsent(record.partition(), streamClocks::of);
    for (Flow.Input input : flow.inputs()) {
      if (input.records().source().topic().equals(topic)) {
        new DecodedRecord(input, input.records().read(record), null)
            .pass(clock, NOW_MS, from(INTAKE));
      }
    }
  }

  /// Delivers all that waits, in one of the orders that a parallel engine may choose.
  void deliverShuffled(Random random) {
    while (!channels.isEmpty()) {
      deliverOne(List.copyOf(channels.keySet()).get(random.nextInt(channels.size())));
    }
  }

  /// Raises the watermark to the newest stream time.
  void catchUp() {
    clocks.values().stream()
        .mapToLong(StreamClocks.Clock::timeMs)
        .max()
        .ifPresent(timeMs -> advance(timeMs - flow.delayMs()));
  }

  MemoryEngine advance(long timeMs) {
    watermarkMs = Math.max(watermarkMs, timeMs);
    for (Timer due = due(); due != null; due = due()) {
      timers.remove(due);
      flow.stages().get(due.place.stage).wake(due.timeMs, new Keyed(due.place), from(due.place));
      deliver();
    }
    return this;
  }

  /// What has come out since the last call.
  List<Change> take() {
    List<Change> taken = List.copyOf(changes);
    changes.clear();
    return taken;
  }

  List<String> takeTexts() {
    return take().stream().map(Change::toString).toList();
  }

  List<String> problems() {
    return problems.stream().map(Result.Problem::toString).toList();
  }

  /// All records of the sink.
  List<ProducerRecord> written() {
    return written;
  }

  /// The bytes of [#written], each as `key -> value`.
  List<String> writtenTexts() {
    return written.stream()
        .map(it -> RawTextCodec.of(it.key()) + " -> " + RawTextCodec.of(it.value()))
        .toList();
  }

  List<ProducerRecord> deadLetters() {
    return deadLetters;
  }

  /// How many slots and timers it has.
  int stateCount() {
    return slots.values().stream().mapToInt(Map::size).sum() + timers.size();
  }

  /// What a checkpoint has of the intake and the stages, a line for each item.
  List<String> checkpoint() {
    List<String> lines = new ArrayList<>(List.of("watermark " + watermarkMs));
    clocks.forEach(
        (partition, clock) -> {
          long offset = requireNonNull(offsets.get(partition.topic()));
          lines.add("position " + new Position(partition, "id", offset, clock.timeMs()));
        });
    slots.forEach(
        (place, own) ->
            own.forEach(
                (slot, value) ->
                    lines.add("slot " + text(place) + " " + text(slot) + " " + text(value))));
    timers.forEach(timer -> lines.add("timer " + text(timer.place) + " " + timer.timeMs));
    return lines.stream().sorted().toList();
  }

  /// @param lines of [#checkpoint]
  MemoryEngine restore(List<String> lines) {
    for (String line : lines) {
      String[] words = line.split(" ", -1);
      switch (words[0]) {
        case "watermark" -> watermarkMs = Long.parseLong(words[1]);
        case "position" -> seek(Position.parse(line.substring("position ".length())));
        case "slot" -> new Keyed(place(words)).put(bytes(words[3]), bytes(words[4]));
        case "timer" -> timers.add(new Timer(Long.parseLong(words[3]), place(words)));
        default -> throw new IllegalArgumentException(line);
      }
    }
    return this;
  }

  static Received record(
      String topic, long offset, @Nullable String key, @Nullable String value, long timeMs) {
    return new Received(
        new TopicPartition(topic, 0),
        offset,
        timeMs,
        key == null ? null : UTF_8.encode(key),
        value == null ? null : UTF_8.encode(value),
        List.of());
  }

  static Received record(ProducerRecord written) {
    return new Received(
        new TopicPartition(written.topic(), 0),
        0,
        written.timestampMs(),
        written.key(),
        written.value(),
        written.headers());
  }

  /// Only a record sets a clock. What follows from this one is dropped.
  private void seek(Position position) {
    String topic = position.partition().topic();
    read(topic, "", "{}", Math.max(0, position.streamTimeMs()));
    channels.clear();
    offsets.put(topic, position.offset());
  }

  private static Place place(String[] words) {
    return new Place(Integer.parseInt(words[1]), ByteBuffer.wrap(bytes(words[2])));
  }

  private static String text(Place place) {
    return place.stage + " " + text(Values.bytes(place.key));
  }

  private static String text(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static byte[] bytes(String text) {
    return Base64.getDecoder().decode(text);
  }

  private @Nullable Timer due() {
    return timers.stream().filter(timer -> timer.timeMs <= watermarkMs).findFirst().orElse(null);
  }

  private void deliver() {
    while (!channels.isEmpty()) {
      deliverOne(channels.keySet().iterator().next());
    }
  }

  private void deliverOne(List<Place> channel) {
    ArrayDeque<Packet> packets = requireNonNull(channels.get(channel));
    Packet packet = packets.remove();
    if (packets.isEmpty()) {
      channels.remove(channel);
    }
    Place place = channel.getLast();
    flow.stages().get(place.stage).process(packet, new Keyed(place), from(place));
  }

  private Packet.Output from(Place sender) {
    return packet -> {
      if (packet.stage() == Packet.DONE) {
        collect(Result.of(packet.payload()));
      } else {
        assert packet.stage() > sender.stage : "packets only go forward";
        var receiver = new Place(packet.stage(), ByteBuffer.wrap(packet.key()));
        channels.computeIfAbsent(List.of(sender, receiver), _ -> new ArrayDeque<>()).add(packet);
      }
    };
  }

  private void collect(Result result) {
    switch (result) {
      case Result.Problem problem -> problems.add(problem);
      case Result.Write write when write.dead() -> deadLetters.add(write.record());
      case Result.Write write -> {
        written.add(write.record());
        changes.add(change(requireNonNull(sink), write.record()));
      }
      case Result.Row row ->
          changes.add(new Change(row.values().toString(), row.tombstone() ? null : "", -1));
    }
  }

  private static Change change(Source sink, ProducerRecord written) {
    Records.Read read = new Records(sink).read(record(written));
    assert read.problem() == null : read.problem();
    @Nullable Object[] row = read.row();
    String value =
        row == null
            ? null
            : Arrays.toString(
                IntStream.range(0, sink.columns().size())
                    .filter(i -> sink.columns().get(i).place() == Source.Place.VALUE)
                    .mapToObj(i -> row[i])
                    .toArray());
    return new Change(read.key().toString(), value, written.timestampMs());
  }

  /// A record of the sink. A client's row is all key, and has no time.
  ///
  /// @param value null for a tombstone
  record Change(String key, @Nullable String value, long timeMs) {
    @Override
    public String toString() {
      return key + (value == null ? " gone" : value) + (timeMs < 0 ? "" : "@" + timeMs);
    }
  }

  private record Place(int stage, ByteBuffer key) {}

  private record Timer(long timeMs, Place place) {}

  private final class Keyed implements Stage.State {
    private final Place place;
    private final Map<byte[], byte[]> own;

    Keyed(Place place) {
      this.place = place;
      own = slots.computeIfAbsent(place, _ -> new TreeMap<>(Arrays::compare));
    }

    @Override
    public byte[] key() {
      return Values.bytes(place.key);
    }

    @Override
    public byte @Nullable [] get(byte[] slot) {
      return own.get(slot);
    }

    @Override
    public void put(byte[] slot, byte[] value) {
      own.put(slot, value);
    }

    @Override
    public void remove(byte[] slot) {
      own.remove(slot);
    }

    @Override
    public void forEach(BiConsumer<byte[], byte[]> visitor) {
      own.forEach(visitor);
    }

    @Override
    public void wakeAt(long timeMs) {
      timers.add(new Timer(timeMs, place));
    }

    @Override
    public long watermarkMs() {
      return watermarkMs;
    }
  }
}
