package barnabas.application;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.Record;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests that the records buffered for the application are limited in count and in bytes.
class WaitingRecordsTest {
  private final WaitingRecords waiting = new WaitingRecords();

  @Test
  void manySmallRecordsAreEnoughForAPoll() {
    waiting.addAll(List.of(record(5, 1), record(6, 1)));

    assertThat(waiting.isFull(3)).isFalse();
    assertThat(waiting.isFull(2)).isTrue();
    assertThat(waiting.offset()).isEqualTo(5);
  }

  @Test
  void fewLargeRecordsAreEnoughToo() {
    waiting.addAll(List.of(record(0, 9 << 20), record(1, 9 << 20)));
    assertThat(waiting.isFull(500)).isTrue();

    waiting.remove();

    assertThat(waiting.isFull(500)).isFalse();
  }

  private static Record record(long offset, int bytes) {
    return new Record(offset, 0, null, ByteBuffer.allocate(bytes), List.of());
  }
}
