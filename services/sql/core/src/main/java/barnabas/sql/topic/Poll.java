package barnabas.sql.topic;

import barnabas.application.Consumer;
import barnabas.application.Received;
import barnabas.client.CommittedOffset;
import barnabas.client.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// One poll of a [TimestampMerge]'s consumer. If its records are not taken promptly, the partitions
/// are paused so that the consumer stops prefetching. Shared with the consumer's thread, and
/// guarded by this object.
final class Poll {
  private static final long SMALL_BYTES_MAX = 64 << 10;
  private static final long WAIT_MS_MAX = 50;

  private final Consumer consumer;
  private final ReaderMemory memory;
  private final List<TopicPartition> partitions;
  private final CompletableFuture<Result> result;
  private boolean ended;

  /// @param positions the consumer's positions after the poll, which are past transaction markers
  /// @param epochs the positions' leader epochs; -1 where unknown
  record Result(
      List<Received> records,
      Map<TopicPartition, Long> positions,
      Map<TopicPartition, Integer> epochs) {}

  /// @param partitions those that are not paused
  /// @param behind those whose position is wanted even without records
  Poll(
      Consumer consumer,
      ReaderMemory memory,
      List<TopicPartition> partitions,
      List<TopicPartition> behind,
      Duration wait) {
    this.consumer = consumer;
    this.memory = memory;
    this.partitions = partitions;
    result = consumer.pollLater(wait).thenCompose(records -> arrived(records, behind));
  }

  CompletableFuture<Result> result() {
    return result;
  }

  Result take() {
    end();
    return Topics.await(result);
  }

  synchronized void end() {
    ended = true;
  }

  private CompletableFuture<Result> arrived(List<Received> records, List<TopicPartition> behind) {
    Map<TopicPartition, CompletableFuture<CommittedOffset>> asked = new HashMap<>();
    behind.forEach(partition -> asked.put(partition, consumer.positionWithEpoch(partition)));
    long bytes = 0;
    TopicPartition last = null;
    for (Received record : records) {
      bytes += RecordHeap.bytes(record);
      if (!record.partition().equals(last)) {
        last = record.partition();
        var _ = asked.computeIfAbsent(last, consumer::positionWithEpoch);
      }
    }
    memory.addPolled(bytes);
    if (bytes > SMALL_BYTES_MAX) {
      pause();
    } else {
      CompletableFuture.delayedExecutor(WAIT_MS_MAX, TimeUnit.MILLISECONDS, Runnable::run)
          .execute(this::pause);
    }
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
        .thenApply(
            _ -> {
              Map<TopicPartition, Long> positions = new HashMap<>();
              Map<TopicPartition, Integer> epochs = new HashMap<>();
              asked.forEach(
                  (partition, answer) -> {
                    CommittedOffset position = answer.join();
                    positions.put(partition, position.offset());
                    epochs.put(partition, position.offset() < 0 ? -1 : position.leaderEpoch());
                  });
              // A position is unknown during an offset reset.
              positions.values().removeIf(position -> position < 0);
              return new Result(records, positions, epochs);
            });
  }

  private synchronized void pause() {
    if (!ended) {
      consumer.pause(partitions);
    }
  }
}
