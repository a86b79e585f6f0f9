package barnabas.sql.plan;

import static java.time.Duration.ofMillis;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.sql.plan.MemoryEngine.Change;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.ValueJoiner;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.WindowStore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The same random records go through a query and through Kafka Streams. They are out of order,
/// some are late, and some lack a key or a value. `-Dbarnabas.seeds=100` tries more.
@Tag("slow")
class SameAsStreamsTest {
  private static final int SEEDS = Integer.getInteger("barnabas.seeds", 1);
  private static final int RECORDS = 250;
  private static final long DAY_MS = 86_400_000;
  private static final long END_MS = 3 * DAY_MS;
  private static final int DISORDER_MS = 40;
  private static final String SUMS = "CREATE TABLE o AS SELECT k, SUM(n) AS total FROM s ";
  private static final ValueJoiner<Integer, Integer, String> PAIR = (a, b) -> a + ", " + b;

  @Test
  void aFilterGivesTheSameRecords() {
    new Pair(
            "CREATE STREAM o AS SELECT k, n * 2 AS twice FROM s WHERE n % 100 > 30",
            in -> stream(in, "s").filter((_, n) -> n % 100 > 30).mapValues(n -> n * 2))
        .agreeOn(all -> all, "s");
  }

  @Test
  void aTablesFilterGivesTheSameChanges() {
    new Pair(
            "CREATE TABLE o AS SELECT k, n FROM t WHERE n % 100 > 30",
            in -> table(in, "t").filter((_, n) -> n % 100 > 30).toStream())
        .agreeOn(SameAsStreamsTest::withoutIdleTombstones, "t");
  }

  @Test
  void anAggregateGivesTheSameChanges() {
    new Pair(
            SUMS + "WHERE k IS NOT NULL GROUP BY k",
            in -> stream(in, "s").groupByKey().reduce(Integer::sum).toStream())
        .agreeOn(all -> all, "s");
  }

  @Test
  void anAggregateByAValueGivesTheSameChanges() {
    new Pair(
            "CREATE TABLE o AS SELECT f, SUM(n) AS total FROM s WHERE f IS NOT NULL GROUP BY f",
            in -> stream(in, "s").groupBy((_, n) -> foreign(n)).reduce(Integer::sum).toStream())
        .agreeOn(all -> all, "s");
  }

  @Test
  void havingGivesTheSameChanges() {
    new Pair(
            SUMS + "WHERE k IS NOT NULL GROUP BY k HAVING SUM(n) % 3 = 0",
            in ->
                stream(in, "s")
                    .groupByKey()
                    .reduce(Integer::sum)
                    .filter((_, n) -> n % 3 == 0)
                    .toStream())
        .agreeOn(SameAsStreamsTest::withoutIdleTombstones, "s");
  }

  @Test
  void aTablesAggregateGivesTheSameChanges() {
    new Pair(
            "CREATE TABLE o AS SELECT f, COALESCE(SUM(n), 0) AS total FROM t WHERE f IS NOT NULL GROUP BY f",
            in ->
                table(in, "t")
                    .groupBy((_, n) -> KeyValue.pair(foreign(n), n))
                    .reduce(Integer::sum, (sum, n) -> sum - n)
                    .toStream())
        .agreeOn(all -> all, "t");
  }

  /// A grace of -1 is none in the statement.
  @ParameterizedTest
  @CsvSource({
    "20, 20, -1, CHANGES",
    "20, 20, 0, CHANGES",
    "20, 20, 9, CHANGES",
    "20, 6, 9, CHANGES",
    "20, 20, -1, FINAL",
    "20, 20, 9, FINAL",
    "20, 6, 9, FINAL"
  })
  void timeWindowsGiveTheSameChanges(long sizeMs, long advanceMs, long graceMs, String emit) {
    String window =
        sizeMs == advanceMs
            ? "TUMBLING (SIZE %d MILLISECONDS".formatted(sizeMs)
            : "HOPPING (SIZE %d MILLISECONDS, ADVANCE BY %d MILLISECONDS"
                .formatted(sizeMs, advanceMs);
    TimeWindows windows =
        TimeWindows.ofSizeAndGrace(ofMillis(sizeMs), ofMillis(graceMs(graceMs, sizeMs, emit)))
            .advanceBy(ofMillis(advanceMs));
    // By default its store in memory forgets a window before EMIT FINAL has given it.
    Materialized<String, Integer, WindowStore<Bytes, byte[]>> store = Materialized.as("windows");
    store.withRetention(ofMillis(2 * END_MS));

    new Pair(
            SUMS
                + "WINDOW "
                + window
                + grace(",", graceMs)
                + ") WHERE k IS NOT NULL GROUP BY k EMIT "
                + emit,
            in ->
                stream(in, "s")
                    .groupByKey()
                    .windowedBy(windows)
                    .emitStrategy(strategy(emit))
                    .reduce(Integer::sum, store)
                    .toStream())
        .agreeOnWindows(all -> all, order(emit), "s");
  }

  /// EMIT FINAL is compared with what remains of the changes: the store in memory of Streams either
  /// loses a closed session, or lets it grow after it was given.
  @ParameterizedTest
  @CsvSource({
    "-1, CHANGES, 1",
    "0, CHANGES, 1",
    "9, CHANGES, 1",
    "9, CHANGES, 2",
    "-1, FINAL, 1",
    "9, FINAL, 1",
    "9, FINAL, 2"
  })
  void sessionsGiveTheSameChanges(long givenMs, String emit, int divisor) {
    long graceMs = graceMs(givenMs, 10, emit);
    String having = divisor == 1 ? "" : " HAVING SUM(n) % " + divisor + " = 0";
    // By default its store forgets a session one millisecond before that closes.
    Materialized<String, Integer, SessionStore<Bytes, byte[]>> store = Materialized.as("sessions");
    store.withRetention(ofMillis(10 + graceMs + 1));

    new Pair(
            SUMS
                + "WINDOW SESSION (10 MILLISECONDS"
                + grace(",", givenMs)
                + ") WHERE k IS NOT NULL GROUP BY k"
                + having
                + " EMIT "
                + emit,
            in -> {
              KTable<Windowed<String>, Integer> sums =
                  stream(in, "s")
                      .groupByKey()
                      .windowedBy(
                          SessionWindows.ofInactivityGapAndGrace(ofMillis(10), ofMillis(graceMs)))
                      .reduce(Integer::sum, store);
              return sums.toStream().mapValues(n -> n == null || n % divisor != 0 ? null : n);
            })
        .agreeOnWindows(
            all -> emit.equals("FINAL") ? remaining(all) : withoutIdleTombstones(all),
            order(emit),
            "s");
  }

  /// No record is later than the grace period. What Streams joins to such a one depends on what its
  /// stores happen to have kept.
  @ParameterizedTest
  @CsvSource({"INNER, -1", "LEFT, -1", "FULL, -1", "INNER, 40", "LEFT, 40", "FULL, 40"})
  @SuppressWarnings("deprecation") // Only JoinWindows.of gives a row without a partner at once.
  void joinsOfStreamsGiveTheSameRecords(String kind, long graceMs) {
    JoinWindows windows =
        (graceMs < 0
                ? JoinWindows.of(ofMillis(8))
                : JoinWindows.ofTimeDifferenceAndGrace(ofMillis(8), ofMillis(graceMs)))
            .before(ofMillis(3));

    new Pair(
            "CREATE STREAM o AS SELECT %s, s.n, r.n FROM s %s JOIN r WITHIN (3 MILLISECONDS, 8 MILLISECONDS) %s ON s.k = r.k"
                .formatted(kind.equals("FULL") ? "ROWKEY" : "s.k", kind, grace("", graceMs)),
            in ->
                switch (kind) {
                  case "INNER" -> stream(in, "s").join(stream(in, "r"), PAIR, windows);
                  case "LEFT" -> stream(in, "s").leftJoin(stream(in, "r"), PAIR, windows);
                  default -> stream(in, "s").outerJoin(stream(in, "r"), PAIR, windows);
                })
        .agreeOnWindows(
            all -> graceMs < 0 ? all : withoutHastyRows(all), SameAsStreamsTest::sorted, "s", "r");
  }

  @ParameterizedTest
  @ValueSource(strings = {"INNER", "LEFT", "FULL"})
  void joinsOfTablesGiveTheSameChanges(String kind) {
    new Pair(
            "CREATE TABLE o AS SELECT %s, t.n, u.n FROM t %s JOIN u ON t.k = u.k"
                .formatted(kind.equals("FULL") ? "ROWKEY" : "t.k", kind),
            in ->
                switch (kind) {
                  case "INNER" -> table(in, "t").join(table(in, "u"), PAIR).toStream();
                  case "LEFT" -> table(in, "t").leftJoin(table(in, "u"), PAIR).toStream();
                  default -> table(in, "t").outerJoin(table(in, "u"), PAIR).toStream();
                })
        .agreeOn(SameAsStreamsTest::withoutIdleTombstones, "t", "u");
  }

  @ParameterizedTest
  @CsvSource({"INNER, -1", "LEFT, -1", "INNER, 25", "LEFT, 25"})
  void joinsWithAVersionedTableGiveTheSameRecords(String kind, long graceMs) {
    Joined<String, Integer, Integer> how =
        graceMs < 0
            ? Joined.as("join")
            : Joined.<String, Integer, Integer>as("join").withGracePeriod(ofMillis(graceMs));
    new Pair(
            "CREATE STREAM o AS SELECT s.k, s.n, t.n FROM s %s JOIN t %s ON s.k = t.k"
                .formatted(kind, grace("", graceMs)),
            in -> {
              KTable<String, Integer> versions =
                  in.table(
                      "t",
                      Materialized.as(
                          Stores.persistentVersionedKeyValueStore("t", ofMillis(DAY_MS))));
              KStream<String, Integer> rows = stream(in, "s");
              // The buffer of Streams throws for a record without a key.
              return kind.equals("INNER")
                  ? rows.join(versions, PAIR, how)
                  : rows.filter((key, _) -> key != null)
                      .leftJoin(versions, PAIR, how)
                      .merge(rows.filter((key, _) -> key == null).mapValues(n -> n + ", null"));
            })
        .agreeOnEachKey("s", "t");
  }

  /// Which rows are seen on the way is not defined, in Streams either.
  @ParameterizedTest
  @ValueSource(strings = {"INNER", "LEFT"})
  void joinsByAForeignKeyGiveTheSameTableInAnyOrderOfPackets(String kind) {
    Function<Integer, String> key = SameAsStreamsTest::foreign;

    new Pair(
            "CREATE TABLE o AS SELECT t.k, t.n, u.n FROM t " + kind + " JOIN u ON t.f = u.k",
            in ->
                kind.equals("INNER")
                    ? table(in, "t").join(table(in, "u"), key, PAIR).toStream()
                    : table(in, "t").leftJoin(table(in, "u"), key, PAIR).toStream())
        .agreeOnTheTable("t", "u");
  }

  /// ksqlDB ignores a stream's records without a value.
  private static KStream<String, Integer> stream(StreamsBuilder in, String topic) {
    return in.<String, Integer>stream(topic).filter((_, n) -> n != null);
  }

  private static KTable<String, Integer> table(StreamsBuilder in, String topic) {
    return in.table(topic, Materialized.as(topic + "-rows"));
  }

  /// The column F of a record.
  private static @Nullable String foreign(int n) {
    return n % 6 == 5 ? null : Character.toString('a' + n % 6);
  }

  private static String grace(String separator, long graceMs) {
    return graceMs < 0 ? "" : separator + " GRACE PERIOD " + graceMs + " MILLISECONDS";
  }

  private static long graceMs(long givenMs, long sizeMs, String emit) {
    return givenMs >= 0 ? givenMs : emit.equals("FINAL") ? 0 : DAY_MS - sizeMs;
  }

  private static EmitStrategy strategy(String emit) {
    return emit.equals("FINAL") ? EmitStrategy.onWindowClose() : EmitStrategy.onWindowUpdate();
  }

  /// Windows that close together have no order.
  private static UnaryOperator<List<Change>> order(String emit) {
    return emit.equals("FINAL") ? SameAsStreamsTest::sorted : all -> all;
  }

  private static List<Change> sorted(List<Change> all) {
    return all.stream().sorted(Comparator.comparing(Change::toString)).toList();
  }

  /// Streams gives a row without a partner at once if only the grace period is left of its window,
  /// and gives it again when the partner comes. We wait for the partner.
  private static List<Change> withoutHastyRows(List<Change> all) {
    Set<String> hasty = new HashSet<>();
    for (Change change : all) {
      if (!change.value().contains("null")) {
        hasty.add(change.value().replaceFirst("\\d+,", "null,"));
        hasty.add(change.value().replaceFirst("\\d+]", "null]"));
      }
    }
    return all.stream().filter(change -> !hasty.contains(change.value())).toList();
  }

  private static List<Change> remaining(List<Change> all) {
    Map<String, Change> rows = new TreeMap<>();
    all.forEach(
        change -> rows.compute(change.key(), (_, _) -> change.value() == null ? null : change));
    return List.copyOf(rows.values());
  }

  /// Streams also gives tombstones of rows that it has never given.
  private static List<Change> withoutIdleTombstones(List<Change> all) {
    Set<String> present = new HashSet<>();
    List<Change> kept = new ArrayList<>();
    for (Change change : all) {
      if (present.remove(change.key()) || change.value() != null) {
        kept.add(change);
      }
      if (change.value() != null) {
        present.add(change.key());
      }
    }
    return kept;
  }

  /// No two have the same number. A record without a key never has the newest time: that moves our
  /// clock, but not that of Streams.
  private static List<Input> inputs(Random random, String... topics) {
    List<Input> inputs = new ArrayList<>();
    long nowMs = 100;
    long newestMs = 0;
    for (int i = 0; i < RECORDS; i++) {
      nowMs += random.nextInt(5);
      long timeMs = nowMs - (random.nextInt(3) == 0 ? random.nextInt(DISORDER_MS + 1) : 0);
      Integer n = random.nextInt(8) == 0 ? null : 100 * i + random.nextInt(100);
      boolean keyless = timeMs <= newestMs && random.nextInt(6) == 0;
      String key = keyless ? null : Character.toString('a' + random.nextInt(4));
      newestMs = n == null ? newestMs : Math.max(newestMs, timeMs);
      inputs.add(new Input(topics[random.nextInt(topics.length)], key, n, timeMs));
    }
    return inputs;
  }

  private record Input(String topic, @Nullable String key, @Nullable Integer n, long timeMs) {
    @Nullable String json() {
      if (n == null) {
        return null;
      }
      return "{\"n\":" + n + (foreign(n) == null ? "" : ",\"f\":\"" + foreign(n) + "\"") + "}";
    }
  }

  /// A query, and the topology that does the same.
  private record Pair(String sql, Function<StreamsBuilder, KStream<?, ?>> topology) {
    void agreeOn(UnaryOperator<List<Change>> view, String... topics) {
      for (int seed = 0; seed < SEEDS; seed++) {
        List<Input> inputs = inputs(new Random(seed), topics);
        assertThat(ours(inputs, false).take())
            .as("seed %d", seed)
            .hasSizeGreaterThan(RECORDS / 20)
            .isEqualTo(view.apply(theirs(inputs)));
      }
    }

    /// Rows of different keys have no order.
    void agreeOnEachKey(String... topics) {
      for (int seed = 0; seed < SEEDS; seed++) {
        List<Input> inputs = inputs(new Random(seed), topics);

        assertThat(ours(inputs, false).take().stream().collect(groupingBy(Change::key)))
            .as("seed %d", seed)
            .hasSizeGreaterThan(3)
            .isEqualTo(theirs(inputs).stream().collect(groupingBy(Change::key)));
      }
    }

    /// How far the watermark lags is chance, so it must not count.
    void agreeOnWindows(
        UnaryOperator<List<Change>> view, UnaryOperator<List<Change>> order, String... topics) {
      for (int seed = 0; seed < SEEDS; seed++) {
        List<Input> inputs = inputs(new Random(seed), topics);
        inputs.add(new Input(topics[0], "end", 1, END_MS));
        List<Change> theirs = beforeTheEnd(order.apply(view.apply(theirs(inputs))));
        for (boolean prompt : new boolean[] {true, false}) {
          MemoryEngine ours = ours(inputs, prompt).advance(2 * END_MS);
          assertThat(beforeTheEnd(order.apply(ours.take())))
              .as("seed %d, prompt %s", seed, prompt)
              .hasSizeGreaterThan(RECORDS / 20)
              .containsExactlyElementsOf(theirs);
          assertThat(ours.stateCount()).isZero();
        }
      }
    }

    void agreeOnTheTable(String... topics) {
      for (int seed = 0; seed < SEEDS; seed++) {
        var random = new Random(seed);
        var ours = new MemoryEngine(sql);
        Map<String, String> ourRows = new TreeMap<>();
        Map<String, String> theirRows = new TreeMap<>();
        try (var twin = new StreamsTwin(topology)) {
          for (Input in : inputs(random, topics)) {
            ours.read(in.topic, in.key, in.json(), in.timeMs);
            apply(twin.send(in.topic, in.key, in.n, in.timeMs), theirRows);
            if (random.nextInt(8) == 0) {
              ours.deliverShuffled(random);
              apply(ours.take(), ourRows);
              assertThat(ourRows).as("seed %d, after %s", seed, in).isEqualTo(theirRows);
            }
          }
        }
      }
    }

    private MemoryEngine ours(List<Input> inputs, boolean prompt) {
      var engine = new MemoryEngine(sql);
      for (Input in : inputs) {
        engine.send(in.topic, in.key, in.json(), in.timeMs);
        if (prompt) {
          engine.catchUp();
        }
      }
      return engine;
    }

    private List<Change> theirs(List<Input> inputs) {
      List<Change> changes = new ArrayList<>();
      try (var twin = new StreamsTwin(topology)) {
        inputs.forEach(in -> changes.addAll(twin.send(in.topic, in.key, in.n, in.timeMs)));
      }
      return changes;
    }

    private static List<Change> beforeTheEnd(List<Change> all) {
      return all.stream().filter(change -> change.timeMs() < END_MS).toList();
    }

    private static void apply(List<Change> changes, Map<String, String> rows) {
      changes.forEach(change -> rows.compute(change.key(), (_, _) -> change.value()));
    }
  }
}
