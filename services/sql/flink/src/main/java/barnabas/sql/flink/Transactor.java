package barnabas.sql.flink;

import static java.util.Objects.requireNonNull;

import barnabas.application.Consumer;
import barnabas.application.Producer;
import barnabas.application.Received;
import barnabas.application.Refused;
import barnabas.client.CommittedOffset;
import barnabas.client.Murmur2;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.expression.Source;
import barnabas.sql.plan.Jobs;
import barnabas.sql.type.Language;
import barnabas.wire.ErrorCode;
import barnabas.wire.Refusal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The transactional Kafka client of one sink writer. It blocks its caller until the brokers
/// respond or the task is cancelled. Only [#recordBytesMax] may overlap with a call of another
/// method.
final class Transactor implements ResultLog.Topics, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Transactor.class);
  private static final int BUFFER_BYTES = 16 << 20;
  private static final Duration CLOSE_MAX = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(20);
  private static final int EMPTY_POLLS_MAX = 6_000;
  private static final long LIMITS_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// The timeout for an optional request, and the interval between checks on a slow write.
  private static final long WAIT_MS_MAX = 1_000;

  /// The error codes of records that a broker will never accept.
  private static final Set<ErrorCode> FOR_GOOD =
      Set.of(
          ErrorCode.MESSAGE_TOO_LARGE,
          ErrorCode.RECORD_LIST_TOO_LARGE,
          ErrorCode.INVALID_RECORD,
          ErrorCode.INVALID_TIMESTAMP);

  private final Clients clients;
  private final String id;
  private final String countersKey;
  private final Producer producer;
  private final boolean compresses;
  private final boolean dropsRefused;
  private final Source sink;

  /// Each topic's size limit. Refreshed periodically, since an operator may change it.
  private final Map<String, Integer> limits = new HashMap<>();

  private long limitsNanos = System.nanoTime();
  private boolean hasWritten;
  private boolean lacksTopic;

  Transactor(Recipe recipe, String writer) {
    dropsRefused = !Language.of(recipe.job().statements().getLast()).isAtLeast(Language.V6);
    Map<String, String> client = recipe.client();
    clients = Clients.open(client);
    id = Recipe.writerId(recipe.job().id(), writer);
    compresses = !client.getOrDefault("compression.type", "none").equals("none");
    sink = requireNonNull(Jobs.parse(recipe.job()).sink());
    countersKey = recipe.job().id() + "/" + writer;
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
                    Integer.toString(BUFFER_BYTES),
                    "max.request.size",
                    Integer.toString(BUFFER_BYTES),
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

  /// A new query has no counters at all, and so does not wait for the open transactions of others.
  @Override
  public Marker search() throws InterruptedException {
    Marker last = search("read_uncommitted");
    return last.count() == 0 ? last : search("read_committed");
  }

  @Override
  public boolean dropsRefused() {
    return dropsRefused;
  }

  @Override
  public int recordBytesMax(String topic) throws InterruptedException {
    if (System.nanoTime() - limitsNanos > LIMITS_NANOS) {
      limits.clear();
      limitsNanos = System.nanoTime();
    }
    Integer limit = limits.get(topic);
    if (limit == null) {
      var configs = compresses ? null : soon(clients.admin().topicConfigs(topic));
      String text = configs == null ? null : configs.get("max.message.bytes");
      limit = text == null ? Integer.MAX_VALUE : Integer.parseInt(text);
      limits.put(topic, limit);
    }
    return limit;
  }

  @Override
  public @Nullable Refusal commit(List<ProducerRecord> records, Marker marker)
      throws InterruptedException {
    if (!hasWritten) {
      requireTopics(records);
    }
    IntFunction<ProducerRecord> partitioned = partitioned(records);
    await(producer.begin());
    CompletableFuture<@Nullable Throwable> failure =
        producer
            .sendAll(records.size(), partitioned)
            .<@Nullable Throwable>handle((_, first) -> first);
    var _ = producer.send(marker.record(countersKey));
    CompletableFuture<Boolean> flushed = producer.flush().thenApply(_ -> true);
    while (soon(flushed) == null && !flushed.isDone()) {
      requireTopics(records);
    }
    await(flushed);
    hasWritten |= !records.isEmpty();
    Throwable first = await(failure);
    if (first != null && !(first instanceof Refused)) {
      throw new IllegalStateException("its results can't be written: " + first.getMessage(), first);
    } else if (first instanceof Refused why && FOR_GOOD.contains(why.code())) {
      await(producer.abort());
      return new Refusal(why.code(), String.valueOf(why.getMessage()));
    }
    // A restore takes a writer's group as proof that its query has results.
    if (marker.count() > 0) {
      await(producer.sendOffsets(id, Map.of(Marker.PARTITION, marker.offset())));
    }
    await(producer.commit());
    return null;
  }

  /// A broker that is away must not keep a task from ending.
  @Override
  public void close() {
    Thread closing = Thread.ofVirtual().start(this::disconnect);
    try {
      closing.join(lacksTopic ? Duration.ZERO : CLOSE_MAX);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// All windows of a key go to that key's partition, as in Kafka Streams, and so stay in order.
  private IntFunction<ProducerRecord> partitioned(List<ProducerRecord> records)
      throws InterruptedException {
    int windowBytes = sink.unhashedKeyBytes();
    if (windowBytes == 0 || records.isEmpty()) {
      return records::get;
    }
    Topology topology =
        await(clients.admin().ask((admin, reply) -> admin.describe(List.of(sink.topic()), reply)));
    int count =
        topology.topic(sink.topic()) instanceof Topology.Topic topic
            ? topic.partitions().size()
            : 0;
    if (count == 0) {
      throw missing(sink.topic());
    }
    return index -> {
      ProducerRecord record = records.get(index);
      ByteBuffer key = record.key();
      if (key == null || !record.topic().equals(sink.topic()) || key.remaining() < windowBytes) {
        return record;
      }
      int partition =
          Murmur2.partition(key.slice(key.position(), key.remaining() - windowBytes), count);
      return new ProducerRecord(
          record.topic(), partition, record.timestampMs(), key, record.value(), record.headers());
    };
  }

  private IllegalStateException missing(String topic) {
    lacksTopic = true;
    return new IllegalStateException(
        "its results can't be written: the topic '" + topic + "' does not exist");
  }

  private Marker search(String isolation) throws InterruptedException {
    List<TopicPartition> partitions = List.of(new TopicPartition(QueryCounters.TOPIC, 0));
    Map<TopicPartition, Long> ends = await(clients.admin().endOffsets(partitions));
    if (ends.values().stream().allMatch(end -> end == 0)) {
      return Marker.NONE;
    }
    Map<String, String> settings =
        Map.of(
            "isolation.level",
            isolation,
            "auto.offset.reset",
            "earliest",
            "fetch.max.wait.ms",
            "5");
    try (Consumer consumer = clients.cluster().consumer(settings)) {
      consumer.assign(partitions);
      Marker last = Marker.NONE;
      for (int empty = 0; empty < EMPTY_POLLS_MAX; ) {
        List<Received> records = await(consumer.pollLater(POLL));
        empty += records.isEmpty() ? 1 : 0;
        for (Received record : records) {
          last = countersKey.equals(record.keyText()) ? Marker.of(record) : last;
        }
        if (hasReached(consumer, ends)) {
          return last;
        }
      }
      throw new IllegalStateException(QueryCounters.TOPIC + " can't be read to its end");
    }
  }

  /// The producer would wait a minute for a topic that is gone.
  private void requireTopics(List<ProducerRecord> records) throws InterruptedException {
    List<String> names = records.stream().map(ProducerRecord::topic).distinct().toList();
    Topology topology =
        soon(clients.admin().<Topology>ask((admin, reply) -> admin.describe(names, reply)));
    for (String name : names) {
      Topology.Topic topic = topology == null ? null : topology.topics().get(name);
      if (topic != null && topic.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw missing(name);
      }
    }
  }

  /// @return null if it fails or takes long
  private <T> @Nullable T soon(CompletableFuture<T> answer) throws InterruptedException {
    try {
      return answer.get(WAIT_MS_MAX, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("{}: request failed or timed out", id, e);
      return null;
    }
  }

  private void disconnect() {
    try (clients) {
      producer.close();
    } catch (Refused e) {
      LOG.debug("{}: the producer did not close cleanly", id, e);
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
