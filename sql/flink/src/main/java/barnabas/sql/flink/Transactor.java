package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import barnabas.application.Admin;
import barnabas.application.Consumer;
import barnabas.application.Producer;
import barnabas.application.Received;
import barnabas.application.Refused;
import barnabas.client.CommittedOffset;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Tally;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One writer's dealings with the brokers. Owned by the task's thread, which it blocks until they
/// answer or the task is cancelled.
final class Transactor implements Ledger.Topics, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Transactor.class);
  private static final String BUFFER_BYTES = Integer.toString(16 << 20);
  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(100);
  private static final int EMPTY_POLLS_MAX = 1_200;

  /// What a broker says of a record that it will never take.
  private static final Set<ErrorCode> FOR_GOOD =
      Set.of(
          ErrorCode.MESSAGE_TOO_LARGE,
          ErrorCode.RECORD_LIST_TOO_LARGE,
          ErrorCode.INVALID_RECORD,
          ErrorCode.INVALID_TIMESTAMP);

  private final Clients clients;
  private final String id;
  private final String tallyKey;
  private final Producer producer;

  Transactor(Recipe recipe, String writer) {
    clients = Clients.open(recipe.client());
    id = Recipe.writerId(recipe.job().id(), writer);
    tallyKey = recipe.job().id() + "/" + writer;
    producer =
        clients
            .cluster()
            .producer(
                Map.of(
                    "transactional.id",
                    id,
                    "allow.auto.create.topics",
                    "false",
                    "max.block.ms",
                    "15000",
                    "batch.size",
                    Integer.toString(128 << 10),
                    "buffer.memory",
                    BUFFER_BYTES,
                    "max.request.size",
                    BUFFER_BYTES,
                    "delivery.timeout.ms",
                    "60000"));
  }

  @Override
  public @Nullable Marker takeOver() throws InterruptedException {
    await(producer.initTransactions());
    SortedMap<TopicPartition, CommittedOffset> offsets =
        await(clients.admin().ask((admin, reply) -> admin.groups().committed(id, reply)));
    CommittedOffset offset = offsets.get(Marker.PARTITION);
    return offset == null || offset.offset() < 0 ? null : Marker.of(offset);
  }

  @Override
  public Marker search() throws InterruptedException {
    Admin.TopicFacts topic = await(clients.admin().topics()).get(Tally.TOPIC);
    List<TopicPartition> partitions =
        IntStream.range(0, topic == null ? 1 : topic.partitions())
            .mapToObj(number -> new TopicPartition(Tally.TOPIC, number))
            .toList();
    Map<TopicPartition, Long> ends = await(clients.admin().endOffsets(partitions));
    Map<String, String> settings =
        Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest");
    try (Consumer consumer = clients.cluster().consumer(settings)) {
      consumer.assign(partitions);
      Marker last = Marker.NONE;
      for (int empty = 0; empty < EMPTY_POLLS_MAX; ) {
        List<Received> records = await(consumer.pollLater(POLL));
        empty += records.isEmpty() ? 1 : 0;
        for (Received record : records) {
          last = tallyKey.equals(record.keyText()) ? Marker.of(record) : last;
        }
        if (hasReached(consumer, ends)) {
          return last;
        }
      }
      throw new IllegalStateException(Tally.TOPIC + " can't be read to its end");
    }
  }

  @Override
  public @Nullable Refusal commit(List<ProducerRecord> records, Marker marker)
      throws InterruptedException {
    await(producer.begin());
    CompletableFuture<@Nullable Throwable> failure =
        producer.sendAll(records).<@Nullable Throwable>handle((_, first) -> first);
    var _ = producer.send(marker.record(tallyKey));
    await(producer.flush());
    if (await(failure) instanceof Refused why && FOR_GOOD.contains(why.code())) {
      await(producer.abort());
      return new Refusal(why.code(), String.valueOf(why.getMessage()));
    }
    await(producer.sendOffsets(id, Map.of(Marker.PARTITION, marker.offset())));
    await(producer.commit());
    return null;
  }

  /// A broker that is away must not keep a task from ending.
  @Override
  public void close() {
    Thread closing = Thread.ofVirtual().start(this::disconnect);
    try {
      closing.join(CLOSE_MAX);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void disconnect() {
    try (clients) {
      producer.close();
    } catch (Refused e) {
      LOG.debug("{} is not closed in order", id, e);
    }
  }

  private static boolean hasReached(Consumer consumer, Map<TopicPartition, Long> ends)
      throws InterruptedException {
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      if (await(consumer.position(end.getKey())) < end.getValue()) {
        return false;
      }
    }
    return true;
  }

  private static <T extends @Nullable Object> T await(CompletableFuture<T> answer)
      throws InterruptedException {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(
          "its results can't be written: " + requireNonNull(e.getCause()).getMessage());
    }
  }
}
