package barnabas.compat.standby;

import barnabas.harness.Folders;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/// Does with Kafka's Java clients what `clients/librdkafka-standby` does, and prints the same.
///
/// @param from where a consumer without a group begins
record JavaClient(ClientKind kind, String name, String address, long from)
    implements RunningClient.Body {
  private static final Duration TURN = Duration.ofMillis(100);

  @Override
  public void run(Consumer<String> lines) throws Exception {
    var settings = new Properties();
    settings.put("bootstrap.servers", address);
    settings.put("client.id", name);
    switch (kind) {
      case CLASSIC, CONSUMER, ALONE -> consume(settings, lines);
      case QUEUE -> work(settings, lines);
      case PRODUCER, TRANSACTIONS -> produce(settings, lines);
      case STREAMS_CLASSIC, STREAMS -> stream(settings);
    }
  }

  private void consume(Properties settings, Consumer<String> lines) {
    settings.put("auto.offset.reset", "earliest");
    if (kind != ClientKind.ALONE) {
      settings.put("group.id", name);
      settings.put("group.protocol", kind.name());
      settings.put("auto.commit.interval.ms", "200");
    }
    var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    try {
      if (kind == ClientKind.ALONE) {
        consumer.assign(List.of(new TopicPartition("in", 0)));
        consumer.seek(new TopicPartition("in", 0), from);
      } else {
        consumer.subscribe(List.of("in"));
      }
      while (true) {
        consumer.poll(TURN).forEach(each -> lines.accept(line(each)));
      }
    } finally {
      Thread.interrupted();
      consumer.close(CloseOptions.timeout(TURN));
    }
  }

  private void work(Properties settings, Consumer<String> lines) {
    settings.put("group.id", name);
    var worker =
        new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    try {
      worker.subscribe(List.of("in"));
      while (true) {
        worker.poll(TURN).forEach(each -> lines.accept(line(each)));
      }
    } finally {
      Thread.interrupted();
      worker.close(TURN);
    }
  }

  private static String line(ConsumerRecord<String, String> record) {
    return "OK " + record.value() + " " + record.offset();
  }

  private void produce(Properties settings, Consumer<String> lines) throws InterruptedException {
    boolean transactional = kind == ClientKind.TRANSACTIONS;
    // Each send waits for this time, which paces the producer.
    settings.put("linger.ms", TURN.toMillis());
    if (transactional) {
      settings.put("transactional.id", name);
    }
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    try {
      if (transactional) {
        producer.initTransactions();
      }
      while (true) {
        String value = UUID.randomUUID().toString();
        try {
          send(producer, value, transactional);
          lines.accept("OK " + value);
        } catch (InterruptException e) {
          throw e;
        } catch (ExecutionException | KafkaException e) {
          lines.accept(RunningClient.error(e));
          if (transactional) {
            producer.abortTransaction();
          }
        }
      }
    } finally {
      Thread.interrupted();
      producer.close(Duration.ZERO);
    }
  }

  private void send(KafkaProducer<String, String> producer, String value, boolean transactional)
      throws ExecutionException, InterruptedException {
    if (transactional) {
      producer.beginTransaction();
    }
    for (int partition = 0; partition < (transactional ? 2 : 1); partition++) {
      producer.send(new ProducerRecord<>(name, partition, null, value)).get();
    }
    if (transactional) {
      producer.commitTransaction();
    }
  }

  /// A result is the record's value and its number. Each start has no local state.
  private void stream(Properties settings) throws Exception {
    settings.put("application.id", name);
    settings.put("state.dir", Folders.temporary().toString());
    settings.put("processing.guarantee", "exactly_once_v2");
    settings.put("statestore.cache.max.bytes", "0");
    settings.put("group.protocol", kind == ClientKind.STREAMS ? "streams" : "classic");
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.StringSerde.class);
    var builder = new StreamsBuilder();
    builder.<String, String>stream("in")
        .groupByKey()
        .aggregate(
            () -> "none 0",
            (_, value, before) -> value + " " + (Long.parseLong(before.split(" ", -1)[1]) + 1),
            Materialized.<String, String>as(Stores.inMemoryKeyValueStore("count")))
        .toStream()
        .to(name);
    var streams = new KafkaStreams(builder.build(), settings);
    var failure = new CompletableFuture<>();
    streams.setUncaughtExceptionHandler(
        cause -> {
          failure.completeExceptionally(cause);
          return StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
    try {
      streams.start();
      failure.get();
    } finally {
      streams.close(Duration.ofSeconds(10));
    }
  }
}
