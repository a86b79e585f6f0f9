package barnabas.sql.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Proves that decoding ahead gives what decoding each record in turn would, in bounded memory.
class PartitionDecoderTest {
  private static final TopicPartition PARTITION = new TopicPartition("topic", 0);

  private final Queue<Received> records = new ArrayDeque<>();
  private long end;

  @Test
  void recordsThatArriveInRandomBatchesAreDecodedInOrder() {
    var random = new Random(1);
    var decoder = new PartitionDecoder<>(Received::offset, 1_000);

    for (int round = 0; round < 200; round++) {
      add(random.nextInt(4 * PartitionDecoder.CHUNK_RECORDS_MIN));
      for (int left = random.nextInt(records.size() + 1); left > 0; left--) {
        assertThat(decoder.first(records, offset -> offset % 20))
            .isEqualTo(records.remove().offset());
      }
    }
  }

  @Test
  void largeValuesEndAChunk() {
    var decodings = new AtomicLong();
    var decoder = new PartitionDecoder<>(_ -> decodings.incrementAndGet(), 1_000);
    add(1_000);

    for (int given = 1; given <= 100; given++) {
      decoder.first(records, _ -> 2_000);
      records.remove();
      assertThat(decodings.get()).isLessThanOrEqualTo(given + 1);
    }
  }

  @Test
  void refusalIsThrownAtItsOwnRecord() {
    var decoder =
        new PartitionDecoder<>(
            record -> {
              if (record.offset() == 100) {
                throw SqlRefusal.unavailable("The registry is down.");
              }
              return record.offset();
            },
            1_000);
    add(300);

    for (long offset = 0; offset < 100; offset++) {
      assertThat(decoder.first(records, _ -> 1)).isEqualTo(offset);
      records.remove();
    }

    assertThatThrownBy(() -> decoder.first(records, _ -> 1)).hasMessage("The registry is down.");
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      records.add(new Received(PARTITION, end++, 0, null, null, List.of()));
    }
  }
}
