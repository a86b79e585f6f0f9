package barnabas.sql.plan;

import barnabas.sql.plan.MemoryEngine.Change;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TopologyConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.jspecify.annotations.Nullable;

/// A topology of Kafka Streams on texts and integers, whose output looks like a [MemoryEngine]'s.
final class StreamsTwin implements AutoCloseable {
  private final List<Change> changes = new ArrayList<>();
  private final Map<String, TestInputTopic<String, Integer>> topics = new HashMap<>();
  private final TopologyTestDriver driver;

  StreamsTwin(Function<StreamsBuilder, KStream<?, ?>> topology) {
    var settings = new Properties();
    settings.put("application.id", "twin");
    // The default folder is shared with the other users of the machine.
    settings.put("state.dir", "target/kafka-streams");
    settings.put("bootstrap.servers", "unused.invalid:1");
    settings.put("default.key.serde", Serdes.StringSerde.class);
    settings.put("default.value.serde", Serdes.IntegerSerde.class);
    settings.put("statestore.cache.max.bytes", 0);
    settings.put(
        "dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
    // Else closed windows wait for the wall clock.
    settings.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
    settings.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
    var builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(settings)));
    ProcessorSupplier<Object, Object, Void, Void> collector = Collector::new;
    topology.apply(builder).process(collector);
    driver = new TopologyTestDriver(builder.build(), settings, Instant.EPOCH);
  }

  /// What comes out for one record.
  List<Change> send(String topic, @Nullable String key, @Nullable Integer value, long timeMs) {
    changes.clear();
    topics
        .computeIfAbsent(
            topic,
            _ -> driver.createInputTopic(topic, new StringSerializer(), new IntegerSerializer()))
        .pipeInput(key, value, timeMs);
    return List.copyOf(changes);
  }

  @Override
  public void close() {
    driver.close();
  }

  private final class Collector implements Processor<Object, Object, Void, Void> {
    @Override
    public void process(Record<Object, Object> record) {
      List<?> key =
          record.key() instanceof Windowed<?> it
              ? List.of(it.key(), it.window().start(), it.window().end())
              : Arrays.asList(record.key());
      String value = record.value() == null ? null : "[" + record.value() + "]";
      changes.add(new Change(key.toString(), value, record.timestamp()));
    }
  }
}
