package barnabas.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.log.directory.LogWorld;
import barnabas.log.file.ChecksummedFile;
import barnabas.record.BatchBuilder;
import barnabas.record.ControlMarker;
import barnabas.record.RecordBatch;
import barnabas.wire.ErrorCode;
import barnabas.wire.UnknownTag;
import barnabas.world.UnknownFormatException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests a log's responses to producers' batches, with traces. Each line is a batch (producer,
/// epoch, first sequence, record count), and its result follows the arrow. Accepted batches are
/// appended.
class ProducerStatesTest {

  private static final int LAST = Integer.MAX_VALUE;

  private ProducerStates states = new ProducerStates();
  private long offset;
  private boolean behindRefused;

  @Test
  void batchesInOrderAreTaken() {
    expect(7, 0, 0, 3, "accept");
    expect(7, 0, 3, 1, "accept");
    expect(7, 0, 4, 2, "accept");
  }

  @Test
  void aMissedBatchAndMarkerAreMergedWithLaterBatches() {
    expect(7, 0, 0, 1, "accept");
    RecordBatch marker = new ControlMarker(true, 6).batch(7, (short) 0, 0);
    marker.assign(offset++, 0);
    states.applyControl(marker, 0);
    ProducerStates donor = states;
    states = new ProducerStates();
    expect(7, 0, 1, 1, "accept");

    states.restoreMissed(donor, 0);

    expect(7, 0, 0, 1, "duplicate of 0 to 0");
    expect(7, 0, 1, 1, "duplicate of 2 to 2");
    assertThat(states.find(7).coordinatorEpoch()).isEqualTo(6);
  }

  @Test
  void aProducerThatRelease03ImportedIsTakenNeitherFromASnapshotNorFromTheLog() {
    states = ProducerStates.of(List.of(new ProducerEntry(7, (short) 3)));
    states.apply(new BatchBuilder().producer(8, (short) 3, -1).append(0, null, null).build(), 0);

    expect(7, 0, 0, 1, "accept");
    expect(8, 0, 0, 1, "accept");
  }

  @Test
  void theLastFiveBatchesAreAnsweredWithTheirOffsetsAndOlderOnesWithout() {
    for (int i = 0; i < 6; i++) {
      expect(7, 0, i, 1, "accept");
    }

    for (int i = 1; i < 6; i++) {
      expect(7, 0, i, 1, "duplicate of " + i + " to " + i);
    }
    expect(7, 0, 0, 1, "duplicate before 1");
  }

  @Test
  void onlySequencesThatTheLogHoldsAreDuplicates() {
    appendBatches(7, 0, 10, 8);

    expect(7, 0, 10, 3, "duplicate before 3");
    expect(7, 0, 9, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 8");
    expect(7, 0, 9, 2, "OUT_OF_ORDER_SEQUENCE_NUMBER after 8");
    expect(7, 0, 12, 2, "OUT_OF_ORDER_SEQUENCE_NUMBER after 8");
    expect(7, 0, 12, 10, "OUT_OF_ORDER_SEQUENCE_NUMBER after 8");
    expect(7, 0, 19, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 8");
  }

  @Test
  void sequencesOfAnEarlierEpochOrBeforeAGapAreNoDuplicates() {
    appendBatches(7, 0, LAST - 7, 8);
    appendBatches(7, 1, 0, 6);
    expect(7, 1, LAST, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 14");

    // A follower copies a gap if its leader had forgotten the producer.
    apply(batch(7, 1, 20, 1), 0);
    appendBatches(7, 1, 21, 5);

    expect(7, 1, 19, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 20");
    expect(7, 1, 20, 1, "duplicate before 15");
  }

  @Test
  void olderDuplicatesAreFoundAcrossTheWrap() {
    appendBatches(7, 0, LAST - 1, 9);

    expect(7, 0, LAST - 1, 1, "duplicate before 4");
    expect(7, 0, LAST, 3, "duplicate before 4");
    expect(7, 0, LAST - 2, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 9");
  }

  @Test
  void aGapIsNoDuplicateAfterAllSequencesWereUsed() {
    ProducerEntry entry = new ProducerEntry(7, (short) 0);
    for (long first = 0; first < 1L << 32; first += 1 << 28) {
      entry.add((int) first & LAST, (int) (first + (1 << 28) - 1) & LAST, first, first, 5);
    }
    states = ProducerStates.of(List.of(entry));

    assertThat(states.decide(batch(7, 0, 1, 1), false))
        .isInstanceOf(ProducerDecision.Refused.class);
  }

  @Test
  void aSnapshotKeepsOlderDuplicatesAndUnknownTags() {
    appendBatches(7, 0, 10, 8);
    UnknownTag unknown = new UnknownTag(9, ByteBuffer.allocate(2));
    states.find(7).tags = List.of(unknown);

    states = decode(offset, ProducerSnapshot.encode(ChecksummedFile.VERSION, offset, states));

    expect(7, 0, 10, 1, "duplicate before 3");
    expect(7, 0, 9, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 8");
    assertThat(states.find(7).tags).containsExactly(unknown);
  }

  @Test
  void aGapIsRefusedAndTheRightBatchTakenAfterwards() {
    expect(7, 0, 0, 1, "accept");
    expect(7, 0, 2, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 1");
    expect(7, 0, 1, 1, "accept");
  }

  @Test
  void aBatchThatOverlapsARememberedOneIsNoDuplicate() {
    expect(7, 0, 0, 3, "accept");
    expect(7, 0, 0, 2, "OUT_OF_ORDER_SEQUENCE_NUMBER after 3");
    expect(7, 0, 2, 2, "OUT_OF_ORDER_SEQUENCE_NUMBER after 3");
  }

  @Test
  void idleProducersBeyondSomeThousandAreForgotten() {
    for (int producer = 0; producer < ProducerStates.IDLE_COUNT_MAX; producer++) {
      expect(producer, 0, 0, 1, "accept");
    }
    expect(0, 0, 1, 1, "accept");

    apply(batch(1_000_000, 0, 0, 1), ProducerStates.RETRY_WINDOW_NANOS);

    assertThat(states.count()).isEqualTo(ProducerStates.IDLE_COUNT_MAX);
    expect(0, 0, 1, 1, "duplicate of 10000 to 10000");
    expect(2, 0, 0, 1, "duplicate of 2 to 2");
    expect(1, 0, 0, 1, "accept");
  }

  @Test
  void producersThatMayStillRetryAreKeptUpToTheLimit() {
    for (int producer = 0; producer < ProducerStates.COUNT_MAX; producer++) {
      apply(batch(producer, 0, 0, 1), 0);
    }
    expect(0, 0, 0, 1, "duplicate of 0 to 0");

    expect(1_000_000, 0, 0, 1, "accept");

    assertThat(states.count()).isEqualTo(ProducerStates.COUNT_MAX);
  }

  @Test
  void aNewProducerBeginsWithAnySequence() {
    expect(7, 0, 4, 1, "accept");
    expect(7, 0, 5, 1, "accept");
    expect(7, 0, 4, 1, "duplicate of 0 to 0");
  }

  @Test
  void behindARefusedBatchANewProducerBeginsWithZeroOnly() {
    behindRefused = true;
    expect(7, 0, 1, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 0");
    expect(7, 0, 0, 1, "accept");
    expect(7, 0, 1, 1, "accept");
  }

  @Test
  void aNewEpochBeginsWithSequenceZeroAndFencesTheOldOne() {
    expect(7, 0, 0, 1, "accept");
    expect(7, 1, 1, 1, "OUT_OF_ORDER_SEQUENCE_NUMBER after 1");
    expect(7, 1, 0, 1, "accept");
    expect(7, 0, 1, 1, "INVALID_PRODUCER_EPOCH after 2");
    expect(7, 0, 0, 1, "INVALID_PRODUCER_EPOCH after 2");
    expect(7, 1, 0, 1, "duplicate of 1 to 1");
  }

  @Test
  void sequencesWrapToZero() {
    expect(7, 0, LAST - 1, 1, "accept");
    expect(7, 0, LAST, 1, "accept");
    expect(7, 0, 0, 1, "accept");
    states = new ProducerStates();
    expect(7, 0, LAST - 1, 4, "accept");
    expect(7, 0, LAST - 1, 4, "duplicate of 3 to 6");
    expect(7, 0, 2, 1, "accept");
  }

  @Test
  void aProducerThatWasForgottenGoesOnWithAnySequence() {
    expect(7, 0, 0, 1, "accept");
    states.expire(1_000_000_000L, 1_000);

    assertThat(states.count()).isZero();
    expect(7, 0, 3, 1, "accept");
  }

  @Test
  void onlyWhoIsIdleLongEnoughIsForgotten() {
    apply(batch(7, 0, 0, 1), 0);
    apply(batch(8, 0, 0, 1), 500_000_000L);
    apply(batch(7, 0, 1, 1), 900_000_000L);

    states.expire(1_400_000_000L, 1_000);
    assertThat(states.count()).isEqualTo(2);
    states.expire(1_500_000_000L, 1_000);

    assertThat(states.count()).isEqualTo(1);
  }

  @Test
  void batchesWithoutAProducerAreTaken() {
    RecordBatch plain = LogWorld.batch(0, 0, 5, "a");

    assertThat(states.decide(plain, true)).isInstanceOf(ProducerDecision.Accept.class);
    states.apply(plain, 0);

    assertThat(states.isBlank()).isTrue();
  }

  @Test
  void aSnapshotGivesTheSameAnswers() {
    for (int i = 0; i < 7; i++) {
      expect(7, 0, i, 1, "accept");
    }
    expect(9, 3, 0, 5, "accept");

    ByteBuffer bytes = ProducerSnapshot.encode(ChecksummedFile.VERSION, offset, states);
    assertThat(decode(offset + 1, bytes.duplicate())).isNull();
    states = decode(offset, bytes.duplicate());

    expect(7, 0, 2, 1, "duplicate of 2 to 2");
    expect(7, 0, 6, 1, "duplicate of 6 to 6");
    expect(9, 3, 0, 5, "duplicate of 7 to 11");
    expect(9, 3, 5, 1, "accept");
  }

  @Test
  void aSnapshotWithOneBitFlippedIsNoSnapshot() {
    expect(7, 0, 0, 1, "accept");
    ByteBuffer bytes = ProducerSnapshot.encode(ChecksummedFile.VERSION, offset, states);

    for (int bit = 0; bit < bytes.limit() * 8; bit++) {
      byte[] flipped = Arrays.copyOf(bytes.array(), bytes.limit());
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      assertThat(decode(offset, ByteBuffer.wrap(flipped))).isNull();
    }
  }

  private static ProducerStates decode(long offset, ByteBuffer bytes) {
    try {
      return ProducerSnapshot.decode("a file", at -> at == offset, bytes);
    } catch (UnknownFormatException e) {
      throw new AssertionError(e);
    }
  }

  private void expect(long producer, int epoch, int sequence, int records, String outcome) {
    RecordBatch batch = batch(producer, epoch, sequence, records);
    ProducerDecision decision = states.decide(batch, behindRefused);
    String words =
        switch (decision) {
          case ProducerDecision.Accept _ -> "accept";
          case ProducerDecision.Duplicate(long first, long last, long _) ->
              "duplicate of " + first + " to " + last;
          case ProducerDecision.OlderDuplicate(long end) -> "duplicate before " + end;
          case ProducerDecision.Refused refused -> words(refused);
        };
    assertThat(words).isEqualTo(outcome);
    if (decision instanceof ProducerDecision.Accept) {
      apply(batch, 0);
    }
  }

  private void appendBatches(long producer, int epoch, int firstSequence, int count) {
    for (int i = 0; i < count; i++) {
      expect(producer, epoch, (firstSequence + i) & LAST, 1, "accept");
    }
  }

  private static String words(ProducerDecision.Refused refused) {
    ErrorCode code = refused.refusal().code();
    return code + " after " + refused.dependsOn();
  }

  private void apply(RecordBatch batch, long nowNanos) {
    states.apply(batch, nowNanos);
    offset = batch.nextOffset();
  }

  private RecordBatch batch(long producer, int epoch, int sequence, int records) {
    BatchBuilder builder =
        new BatchBuilder().baseOffset(offset).producer(producer, (short) epoch, sequence);
    for (int i = 0; i < records; i++) {
      builder.append(5, null, ByteBuffer.allocate(1));
    }
    return builder.build();
  }
}
