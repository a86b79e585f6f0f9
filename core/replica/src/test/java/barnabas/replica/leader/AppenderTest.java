package barnabas.replica.leader;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.BatchBuilder;
import barnabas.record.Compression;
import barnabas.record.CompressionChoice;
import barnabas.replica.Answers;
import barnabas.replica.LedLog;
import barnabas.replica.model.AppendAnswer;
import barnabas.replica.model.AppendRequest;
import barnabas.replica.model.LeaderSettings;
import barnabas.wire.ErrorCode;
import barnabas.world.HeapAccount;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Batches get their offsets in the order in which they came, whatever they cost to check. To load
/// a codec's library takes a tenth of a second and more, for which no loop may stand still.
class AppenderTest {
  private final LedLog led = new LedLog();
  private final BatchWork work =
      new BatchWork(led.loop, led.node.work(), HeapAccount.alone(1 << 20));
  private final Answers answers = new Answers();

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "SNAPPY", "LZ4", "ZSTD"})
  void theFirstBatchOfACodecIsCheckedOffTheLoop(Compression codec) {
    Appender appender = appender(null);

    assertThat(endAfter(appender, codec)).isZero();
    led.until(() -> answers.heard.size() == 1);
    assertThat(endAfter(appender, codec)).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"GZIP", "SNAPPY", "LZ4", "ZSTD"})
  void theFirstBatchThatIsMadeAnewIsMadeOffTheLoop(Compression codec) {
    Appender appender = appender(CompressionChoice.of(codec));

    assertThat(endAfter(appender, Compression.NONE)).isZero();
    led.until(() -> answers.heard.size() == 1);
    assertThat(endAfter(appender, Compression.NONE)).isEqualTo(2);
  }

  @Test
  void aBatchThatCostsNothingDoesNotOvertakeOneThatIsCheckedOffTheLoop() {
    Appender appender = appender(null);

    led.on(
        () -> {
          appender.append(request(1, Compression.ZSTD));
          appender.append(request(2, Compression.NONE));
        });
    led.until(() -> answers.heard.size() == 2);

    assertThat(answers.heard).containsExactly("1 NONE", "2 NONE");
  }

  @Test
  void whatIsStillBeingCheckedIsAnsweredWhenThePartitionStops() {
    Appender appender = appender(null);

    led.on(
        () -> {
          appender.append(request(1, Compression.ZSTD));
          appender.stop(AppendAnswer.unsettled(ErrorCode.KAFKA_STORAGE_ERROR, "broken"));
        });
    led.world.runFor(1_000);

    assertThat(answers.heard).containsExactly("1 KAFKA_STORAGE_ERROR");
    assertThat(led.log.endOffset()).isZero();
  }

  @Test
  void aSecondBatchWaitsForAFirstThatWentToABrokerWhichHasSinceBeenRemoved() {
    CommitTracker elected =
        new CommitTracker(led.loop, led.log, LedLog.leadership(1), 1, () -> {}, () -> {});
    Appender appender = appender(null, elected);

    led.on(() -> appender.append(idempotent(1)));

    assertThat(answers.heard).containsExactly("1 NOT_ENOUGH_REPLICAS");
    assertThat(led.log.endOffset()).isZero();
    led.on(
        () -> {
          appender.append(idempotent(0));
          appender.append(idempotent(1));
        });
    assertThat(led.log.endOffset()).isEqualTo(2);
  }

  private AppendRequest idempotent(int sequence) {
    ByteBuffer records =
        new BatchBuilder()
            .producer(7, (short) 0, sequence)
            .append(led.loop.wallMs(), null, ByteBuffer.allocate(1))
            .build()
            .bytes();
    return new AppendRequest(records, AppendRequest.ACKS_LEADER, 1_000, true, sequence, answers);
  }

  /// The log's end when the call that appends one small batch has returned.
  private long endAfter(Appender appender, Compression codec) {
    long[] end = new long[1];
    led.on(
        () -> {
          appender.append(request(0, codec));
          end[0] = led.log.endOffset();
        });
    return end[0];
  }

  private Appender appender(@Nullable CompressionChoice wanted) {
    return appender(wanted, led.commits);
  }

  private Appender appender(@Nullable CompressionChoice wanted, CommitTracker progress) {
    return new Appender(
        led.leaderContext(work),
        led.log,
        progress,
        new Verifications(led.replica(), led.log),
        new LeaderSettings(
            1 << 20, 1 << 20, false, 1 << 20, 1 << 20, wanted, 1, false, true, null, false, -1),
        new RefusedProducers(),
        led.replica());
  }

  private AppendRequest request(int slot, Compression codec) {
    ByteBuffer records =
        new BatchBuilder()
            .compression(CompressionChoice.of(codec))
            .append(led.loop.wallMs(), null, ByteBuffer.allocate(100))
            .build()
            .bytes();
    return new AppendRequest(records, AppendRequest.ACKS_LEADER, 1_000, true, slot, answers);
  }
}
