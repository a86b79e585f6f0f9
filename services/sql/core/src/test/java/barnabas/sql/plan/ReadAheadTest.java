package barnabas.sql.plan;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Received;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Result;
import barnabas.sql.topic.ChunkDecoder.Chunk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Proves that records whose steps run ahead give the packets that they would give in turn.
class ReadAheadTest {
  private static final String WITH_DEAD_LETTERS =
      "CREATE STREAM d (k STRING KEY, n INT, f STRING)"
          + " WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON', DEAD_LETTER_TOPIC='dead');";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CREATE STREAM o AS SELECT k, 100 / n, f FROM s WHERE n <> 3;",
        WITH_DEAD_LETTERS + "CREATE STREAM o AS SELECT * FROM d;",
        "SELECT EXPLODE(GENERATE_SERIES(0, n * n * n * n)), f FROM s EMIT CHANGES;",
        "CREATE TABLE o AS SELECT f, SUM(n) FROM s WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY f;",
        "CREATE STREAM o AS SELECT s.k, s.n, t.f FROM s JOIN t ON s.k = t.k;",
        "CREATE STREAM o AS SELECT * FROM s JOIN r WITHIN 1 SECOND ON s.k = r.k;",
        "CREATE STREAM o AS SELECT * FROM s a JOIN s b WITHIN 1 SECOND ON a.k = b.k;"
      })
  void packetsAndStreamTimeAreTheSame(String query) {
    Jobs.Parsed job = Script.job(query);
    List<Received> records = records(new Random(1));
    Flow flow = job.flow();
    var inTurn = new Reader(flow);
    records.forEach(record -> inTurn.pass(DecodedRecord.of(flow.inputs(), record)));

    var ahead = new ReadAhead(flow.inputs(), () -> job.flow().inputs());
    var early = new Reader(flow);
    for (int done = 0; done < records.size(); ) {
      Chunk<InputRecord> chunk = ahead.decode(records.subList(done, records.size()), 20_000);
      for (int at = 0; at < chunk.size(); at++) {
        early.pass(chunk.values().apply(at));
      }
      done += chunk.size();
    }

    assertThat(early.seen).hasSizeGreaterThan(records.size()).isEqualTo(inTurn.seen);
  }

  @Test
  void chunkEndsAtItsSize() {
    Jobs.Parsed job = Script.job("CREATE STREAM o AS SELECT k, LPAD(f, 1000, 'x') FROM s;");
    var ahead = new ReadAhead(job.flow().inputs(), () -> job.flow().inputs());
    List<Received> records = new ArrayList<>();
    while (records.size() < 100) {
      records.add(MemoryEngine.record("s", records.size(), "a", "{\"f\":\"x\"}", 0));
    }

    assertThat(ahead.decode(records, 10_000).size()).isEqualTo(10);
  }

  @Test
  void bufferStaysNearTheChunksSize() {
    Flow flow = Script.job("CREATE STREAM o AS SELECT k, LPAD(f, 9000, 'x') FROM s;").flow();
    Received record = MemoryEngine.record("s", 0, "a", "{\"f\":\"x\"}", 0);
    var chunk = new EvaluatedChunk(record.partition(), 512, 16_000);

    while (!chunk.isFull()) {
      chunk.add(DecodedRecord.of(flow.inputs(), record), flow.inputs().getFirst().next());
    }

    assertThat(chunk.bufferBytes()).isBetween(16_000, 32_000);
  }

  @Test
  void chunkEndsBeforeARecordWhoseStepThrows() {
    Flow.Input input = Script.job("SELECT * FROM s EMIT CHANGES;").flow().inputs().getFirst();
    Event.Step step =
        (event, _) -> {
          if (event.origin().offset() == 7) {
            throw new CancellationException();
          }
        };
    var failing =
        new Flow.Input(input.records(), step, false, false, new int[0], false, input.deadLetters());
    var ahead = new ReadAhead(List.of(input), () -> List.of(failing));
    List<Received> records = new ArrayList<>();
    while (records.size() < 10) {
      records.add(MemoryEngine.record("s", records.size(), "a", "{}", 0));
    }

    assertThat(ahead.decode(records, 10_000).size()).isEqualTo(7);
  }

  @Test
  void onlyAStreamThatIsNotStoredLosesItsUnreadColumns() {
    String select = "CREATE STREAM o AS SELECT s.k, s.n FROM s JOIN ";

    assertThat(firstRow(select + "t ON s.k = t.k WHERE s.ROWOFFSET > 0;"))
        .containsExactly("a", 1, null, null, null, 5L);
    assertThat(firstRow(select + "t GRACE PERIOD 1 SECOND ON s.k = t.k;")).contains("x");
    assertThat(firstRow(select + "r WITHIN 1 SECOND ON s.k = r.k;")).contains("x");
  }

  private static Object[] firstRow(String query) {
    Flow flow = Script.job(query).flow();
    Received record = MemoryEngine.record("s", 5, "a", "{\"n\":1,\"f\":\"x\"}", 0);
    List<Packet> packets = new ArrayList<>();
    DecodedRecord.of(flow.inputs(), record)
        .pass(flow.clocks().of(record.partition()), MemoryEngine.NOW_MS, packets::add);
    return Event.Sent.of(packets.getFirst()).event().row();
  }

  /// Out of order, with times from the future, and with null, unreadable and large values.
  private static List<Received> records(Random random) {
    List<Received> records = new ArrayList<>();
    for (int offset = 0; offset < 300; offset++) {
      String text = offset % 50 == 0 ? "x".repeat(EvaluatedChunk.RECORD_BYTES_MAX) : "\\ud800";
      String value =
          switch (random.nextInt(10)) {
            case 0 -> null;
            case 1 -> "{";
            default ->
                "{\"n\":%d,\"f\":\"%s\"}".formatted(offset % 50 == 0 ? 0 : random.nextInt(8), text);
          };
      long timeMs =
          offset % 40 == 9 ? 2 * MemoryEngine.NOW_MS : 100L * offset + random.nextInt(500);
      String key = random.nextInt(10) == 0 ? null : "k" + random.nextInt(5);
      records.add(MemoryEngine.record("s", offset, key, value, timeMs));
    }
    return records;
  }

  /// Notes all that a query's reader would see.
  private static final class Reader {
    final List<String> seen = new ArrayList<>();
    private final StreamClocks clocks;

    Reader(Flow flow) {
      clocks = flow.clocks();
    }

    void pass(InputRecord record) {
      StreamClocks.Clock clock = clocks.of(record.partition());
      record.pass(clock, MemoryEngine.NOW_MS, packet -> seen.add(text(packet)));
      seen.add(record.timeMs() + " " + clock.timeMs() + " " + clock.takeActive());
    }

    private static String text(Packet packet) {
      // A result from the future gets the time of the wall clock.
      if (packet.stage() == Packet.DONE && Result.of(packet.payload()) instanceof Result.Write it) {
        return Arrays.asList(it.record().topic(), it.record().key(), it.record().value()).hashCode()
            + " "
            + it.dead();
      }
      return packet.stage()
          + " "
          + Arrays.hashCode(packet.key())
          + " "
          + Arrays.hashCode(packet.payload());
    }
  }
}
