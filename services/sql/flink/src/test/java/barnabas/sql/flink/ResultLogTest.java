package barnabas.sql.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.client.CommittedOffset;
import barnabas.client.ProducerRecord;
import barnabas.sql.engine.Result;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a writer delivers each result to its topic exactly once, wherever it is interrupted.
class ResultLogTest {
  /// As released code has stored it; never to be changed. The row `a` and a problem are written.
  /// The rows `b` and `c`, a problem and a dead letter wait, in two batches.
  private static final String RELEASED =
      """
      AAEwAAAAAAAAAAIAAABtDAAAAAUEAAAAAAAAAAEEAAAAAAAAAAEEAAAAAAAAAAAEAAAAAAAAAAAMAAAAAQgAAAA6
      DAAAAAYDAAAAAgcAAAAKVU5SRUFEQUJMRQcAAAACaW4DAAAAAQQAAAAAAAAABwcAAAAHbm8gSlNPTgAAAAIAAABJ
      AAAARQwAAAAIAwAAAAEHAAAAA291dAMAAAACBAAAAAAAAAPoCAAAAANrZXkIAAAAAWIMAAAAAQwAAAACBwAAAAFo
      CAAAAAF4AQAAAM8AAABFDAAAAAgDAAAAAQcAAAADb3V0AwAAAAIEAAAAAAAAA+gIAAAAA2tleQgAAAABYwwAAAAB
      DAAAAAIHAAAAAWgIAAAAAXgBAAAANgwAAAAGAwAAAAIHAAAABkZBSUxFRAcAAAACaW4DAAAAAQQAAAAAAAAACAcA
      AAAHYnkgemVybwAAAEgMAAAACAMAAAABBwAAAANvdXQDAAAAAgQAAAAAAAAD6AgAAAADa2V5CAAAAARkZWFkDAAA
      AAEMAAAAAgcAAAABaAgAAAABeAI=
      """;

  @TempDir Path folder;
  private final Brokers brokers = new Brokers();
  private ResultLog log;

  @BeforeEach
  void begin() {
    log = new ResultLog("0", folder);
  }

  @Test
  void resultsWaitForTheirCheckpoint() throws Exception {
    checkpoint(1, "a", "b");
    checkpoint(2, "c");

    log.writeUpTo(1, brokers);

    assertThat(brokers.values).containsExactly("a", "b");
    assertThat(brokers.transactions).isEqualTo(1);
  }

  @Test
  void checkpointWithoutResultsMakesNoTransaction() throws Exception {
    checkpoint(1);

    log.writeUpTo(1, brokers);

    assertThat(brokers.transactions).isZero();
  }

  @Test
  void aWriterWithoutResultsKeepsItsTransactionalIdInUse() throws Exception {
    log.renew(brokers);

    assertThat(brokers.transactions).isEqualTo(1);
  }

  @Test
  void restartWritesOnlyWhatIsAboveTheMarker() throws Exception {
    checkpoint(1, "a", "b");
    byte[] second = checkpoint(2, "c");
    log.writeUpTo(1, brokers);

    restart(2, second);
    restart(2, second);

    assertThat(brokers.values).containsExactly("a", "b", "c");
    assertThat(brokers.marker.counters().rows()).isEqualTo(3);
  }

  @Test
  void releasedCheckpointGoesOnBehindItsMarker() throws Exception {
    brokers.marker = Marker.of(new CommittedOffset(0, -1, "3 2 1 0 0"));

    restart(3, Base64.getMimeDecoder().decode(RELEASED));

    assertThat(log.writer()).isEqualTo("0");
    assertThat(brokers.values).containsExactly("c", "dead");
    assertThat(brokers.marker.offset().metadata()).isEqualTo("6 3 1 1 0");
    assertThat(brokers.marker.counters().latest())
        .containsExactly(
            new Result.Problem(Result.Problem.Kind.UNREADABLE, "in", 1, 7, "no JSON"),
            new Result.Problem(Result.Problem.Kind.FAILED, "in", 1, 8, "by zero"));
  }

  @Test
  void anExpiredMarkerIsFoundInTheCountersTopic() throws Exception {
    byte[] state = checkpoint(1, "a");
    log.writeUpTo(1, brokers);
    brokers.expired = true;

    restart(1, state);

    assertThat(brokers.values).containsExactly("a");
  }

  @Test
  void markerAboveTheCheckpointIsAFailure() throws Exception {
    byte[] old = checkpoint(1, "a");
    checkpoint(2, "b");
    log.writeUpTo(2, brokers);

    assertThatThrownBy(() -> restart(1, old)).hasMessageStartingWith("its checkpoint is missing");
    assertThatThrownBy(() -> new ResultLog("0", folder).recover(0, brokers))
        .hasMessageStartingWith("its checkpoint is missing");
  }

  @Test
  void markerBelowTheCheckpointIsAFailure() throws Exception {
    checkpoint(1, "a");
    log.writeUpTo(1, brokers);
    Marker restored = brokers.marker;
    checkpoint(2, "b");
    log.writeUpTo(2, brokers);
    byte[] newer = checkpoint(3, "c");

    brokers.marker = restored;

    assertThatThrownBy(() -> restart(3, newer)).hasMessageStartingWith("its checkpoint is newer");
  }

  @Test
  void nothingIsWrittenTwiceWhenBothOffsetAndCheckpointAreGone() throws Exception {
    checkpoint(1, "a");
    log.writeUpTo(1, brokers);
    brokers.expired = true;

    assertThatThrownBy(() -> new ResultLog("0", folder).recover(0, brokers))
        .hasMessageStartingWith("its checkpoint is missing");
  }

  @Test
  void recordThatIsTooLargeWaitsOnlyAsAProblemWithItsKey() throws Exception {
    byte[] state = checkpoint(1, "x".repeat(3 * Spool.BATCH_BYTES), "a");

    log.writeUpTo(1, brokers);

    assertThat(state).hasSizeLessThan(1_000);
    assertThat(brokers.values).containsExactly("a");
    assertThat(brokers.marker.counters().latest().getFirst().reason()).endsWith("(key 'key')");
  }

  @Test
  void refusedRecordsAreProblemsAlsoAfterARestart() throws Exception {
    byte[] state = checkpoint(1, "a", "bad 1", "b", "c", "bad 2", "bad 1", "d");
    log.writeUpTo(1, brokers);

    restart(1, state);
    checkpoint(2, "e");
    log.writeUpTo(2, brokers);

    assertThat(brokers.values).containsExactly("a", "b", "c", "d", "e");
    assertThat(brokers.marker.counters().rows()).isEqualTo(5);
    assertThat(brokers.marker.counters().dropped()).isEqualTo(3);
  }

  @Test
  void manyResultsWaitInFilesThatAreGoneAfterwards() throws Exception {
    String large = "x".repeat(Spool.BATCH_BYTES);
    int budget = Spool.HEAP_BYTES.drainPermits();
    try {
      checkpoint(1, large, large + "y", "z");
    } finally {
      Spool.HEAP_BYTES.release(budget);
    }
    assertThat(folder).isNotEmptyDirectory();

    log.writeUpTo(1, brokers);

    assertThat(brokers.values.stream().map(String::length))
        .containsExactly(large.length(), large.length() + 1, 1);
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aRefusedRecordFailsANewQueryUntilItsTopicAcceptsIt() throws Exception {
    brokers.dropsRefused = false;
    String large = "x".repeat(3 * Spool.BATCH_BYTES);
    byte[] state = checkpoint(1, "a", "bad", large);
    assertThatThrownBy(() -> log.writeUpTo(1, brokers))
        .hasMessageContaining("topic out rejects it");

    brokers.refuses = false;
    restart(1, state);

    assertThat(brokers.values).containsExactly("a", "bad", large);
  }

  private byte[] checkpoint(long id, String... values) throws Exception {
    for (String value : values) {
      log.add(
          new Result.Write(
                  ProducerRecord.of("out", UTF_8.encode("key"), UTF_8.encode(value)), false)
              .bytes(),
          brokers);
    }
    var state = new ByteArrayOutputStream();
    log.snapshot(id, new DataOutputStream(state));
    return state.toByteArray();
  }

  private void restart(long id, byte[] state) throws Exception {
    log = ResultLog.restore(id, new DataInputStream(new ByteArrayInputStream(state)), folder);
    log.recover(id, brokers);
  }

  /// A topic in memory, which refuses values that begin with `bad`.
  private static final class Brokers implements ResultLog.Topics {
    boolean dropsRefused = true;
    final List<String> values = new ArrayList<>();
    Marker marker = Marker.NONE;
    boolean expired;
    boolean refuses = true;
    int transactions;

    @Override
    public Marker takeOver() {
      return expired || marker.count() == 0 ? null : Marker.of(marker.offset());
    }

    @Override
    public Marker search() {
      return marker;
    }

    @Override
    public boolean dropsRefused() {
      return dropsRefused;
    }

    @Override
    public int recordBytesMax(String topic) {
      return 2 * Spool.BATCH_BYTES;
    }

    @Override
    public Refusal commit(List<ProducerRecord> records, Marker next) {
      List<String> texts =
          records.stream().map(each -> UTF_8.decode(each.value().duplicate()).toString()).toList();
      if (refuses && texts.stream().anyMatch(text -> text.startsWith("bad"))) {
        return new Refusal(ErrorCode.INVALID_TIMESTAMP, "no");
      }
      values.addAll(texts);
      marker = next;
      transactions++;
      return null;
    }
  }
}
