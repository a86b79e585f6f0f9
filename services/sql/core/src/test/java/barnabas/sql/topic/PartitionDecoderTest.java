package barnabas.sql.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Received;
import barnabas.client.TopicPartition;
import barnabas.sql.type.SqlRefusal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;

/// Proves that decoding ahead gives what decoding each record in turn would, in bounded memory.
class PartitionDecoderTest {
  private static final TopicPartition PARTITION = new TopicPartition("topic", 0);

  private final Queue<Received> records = new ArrayDeque<>();
  private long end;

  @Test
  void recordsThatArriveInRandomBatchesAreDecodedInOrder() {
    var random = new Random(1);
    var decoder = decoder(Received::offset, offset -> offset % 20);

    for (int round = 0; round < 200; round++) {
      add(random.nextInt(4 * PartitionDecoder.CHUNK_RECORDS_MIN));
      for (int left = random.nextInt(records.size() + 1); left > 0; left--) {
        assertThat(decoder.first(records)).isEqualTo(records.remove().offset());
      }
    }
  }

  @Test
  void largeValuesEndAChunk() {
    var decodings = new AtomicLong();
    var decoder = decoder(_ -> decodings.incrementAndGet(), _ -> 2_000);
    add(1_000);

    for (int given = 1; given <= 100; given++) {
      decoder.first(records);
      records.remove();
      assertThat(decodings.get()).isLessThanOrEqualTo(given + PartitionDecoder.CHUNKS_AHEAD);
    }
  }

  @Test
  void refusalIsThrownAtItsOwnRecord() {
    var decoder =
        decoder(
            record -> {
              if (record.offset() == 100) {
                throw SqlRefusal.unavailable("The registry is down.");
              }
              return record.offset();
            },
            _ -> 1);
    add(300);

    for (long offset = 0; offset < 100; offset++) {
      assertThat(decoder.first(records)).isEqualTo(offset);
      records.remove();
    }

    assertThatThrownBy(() -> decoder.first(records)).hasMessage("The registry is down.");
  }

  private static PartitionDecoder<Long> decoder(
      Function<Received, Long> decoding, ToLongFunction<Long> sizes) {
    ChunkDecoder<Long> ahead =
        (chunk, bytesMax) -> {
          List<Long> values = new ArrayList<>();
          try {
            for (long bytes = 0; values.size() < chunk.size() && bytes <= bytesMax; ) {
              values.add(decoding.apply(chunk.get(values.size())));
              bytes += sizes.applyAsLong(values.getLast());
            }
          } catch (SqlRefusal _) {
            // The chunk ends before a failure.
          }
          return new ChunkDecoder.Chunk<>(values.size(), values::get);
        };
    return new PartitionDecoder<>(decoding, ahead, 1_000, new ArrayDeque<>());
  }

  private void add(int count) {
    for (int i = 0; i < count; i++) {
      records.add(new Received(PARTITION, end++, 0, null, null, List.of()));
    }
  }
}
