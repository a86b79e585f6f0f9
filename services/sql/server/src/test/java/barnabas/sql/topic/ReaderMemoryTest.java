package barnabas.sql.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.application.Producer;
import barnabas.client.TopicPartition;
import barnabas.sql.type.SqlRefusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// All readers together stay within one budget, whatever their number and their records' size.
class ReaderMemoryTest extends BrokerFixture {
  private static final int RECORD_BYTES = 1 << 20;
  private static final int BUDGET_BYTES = 8 << 20;

  private final Topics topics = new Topics(cluster);
  private final AtomicLong usedBytes = new AtomicLong();

  @ParameterizedTest
  @ValueSource(strings = {"none", "zstd"})
  void readersThatNeedMoreThanTheBudgetAllGetEveryRecord(String codec) {
    write("large", codec, 3, RECORD_BYTES);
    var peakBytes = new AtomicLong();

    List<CompletableFuture<List<Long>>> readers =
        Stream.generate(
                () ->
                    CompletableFuture.supplyAsync(
                        () -> readAll(peakBytes), Thread.ofPlatform()::start))
            .limit(24)
            .toList();

    assertThat(readers).allSatisfy(each -> assertThat(each.join()).containsExactly(0L, 1L, 2L));
    // A polled record counts twice until its consumer reports again.
    assertThat(peakBytes.get()).isBetween((long) RECORD_BYTES, 2L * BUDGET_BYTES);
    assertThat(usedBytes).hasValue(0);
  }

  @Test
  void withoutMemoryALargeRecordIsRefusedAndASmallOneIsRead() {
    write("large", "zstd", 1, RECORD_BYTES);
    write("small", "zstd", 1, 100);
    usedBytes.set(BUDGET_BYTES);

    try (var large = reader("large", 1, Duration.ZERO);
        var small = reader("small", 1, Duration.ZERO)) {
      assertThatThrownBy(large::await)
          .isInstanceOfSatisfying(
              SqlRefusal.class, e -> assertThat(e.kind()).isEqualTo(SqlRefusal.Kind.LIMIT))
          .hasMessageContaining("8 MiB");
      assertThat(small.await().record().text()).hasSize(100);
    }
    assertThat(usedBytes).hasValue(BUDGET_BYTES);
  }

  @Test
  void aBatchAboveTheWholeBudgetIsRefusedWithoutAWait() {
    write("huge", "none", 1, BUDGET_BYTES + RECORD_BYTES);

    try (var reader = reader("huge", 1, Duration.ofHours(1))) {
      assertThatThrownBy(reader::await).hasMessageContaining("needs 9 MiB");
    }
  }

  private List<Long> readAll(AtomicLong peakBytes) {
    List<Long> offsets = new ArrayList<>();
    try (var reader = reader("large", 3, Duration.ofMinutes(1))) {
      while (reader.await() instanceof PlainRecord(var record)) {
        peakBytes.accumulateAndGet(usedBytes.get(), Math::max);
        assertThat(record.value().remaining()).isEqualTo(RECORD_BYTES);
        offsets.add(record.offset());
      }
    }
    return offsets;
  }

  private TimestampMerge<PlainRecord> reader(String topic, long end, Duration waitMax) {
    var partition = new TopicPartition(topic, 0);
    return new TimestampMerge<>(
        topics.with(new ReaderMemory.Budget(BUDGET_BYTES, 256 << 10, waitMax, usedBytes)),
        Map.of(partition, 0L),
        Map.of(partition, end),
        Ending.STOPS,
        PlainRecord::new);
  }

  private void write(String topic, String codec, int count, int bytes) {
    cluster.admin().createTopic(topic, 1, Map.of("max.message.bytes", "20000000")).join();
    try (Producer producer =
        cluster.producer(Map.of("compression.type", codec, "max.request.size", "20000000"))) {
      for (int i = 0; i < count; i++) {
        producer.send(topic, "k", "v".repeat(bytes)).join();
      }
    }
  }
}
