import static org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse.REPLACE_THREAD;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

static final ObjectMapper JSON = new ObjectMapper();

/// Counts the topic `flights` by origin, exactly once, and sends flights: ADDRESS STATE_FOLDER FILE
/// GROUP_PROTOCOL.
///
/// Each line of standard input has a rate per second, and then the numbers of the flights to send.
void main(String[] args) throws IOException {
  var settings = new Properties();
  settings.put("bootstrap.servers", args[0]);
  settings.put("reconnect.backoff.max.ms", "200");
  var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  settings.put("application.id", "count");
  settings.put("state.dir", args[1]);
  settings.put("processing.guarantee", "exactly_once_v2");
  settings.put("default.key.serde", Serdes.StringSerde.class);
  settings.put("default.value.serde", Serdes.StringSerde.class);
  // Each flight must have a result of its own.
  settings.put("statestore.cache.max.bytes", "0");
  settings.put("repartition.purge.interval.ms", "1000");
  settings.put("group.protocol", args[3]);
  if (args[3].equals("classic")) {
    settings.put("heartbeat.interval.ms", "500");
  }
  var streams = new KafkaStreams(topology(), settings);
  streams.setUncaughtExceptionHandler(_ -> REPLACE_THREAD);
  streams.start();

  JsonNode flights = JSON.readTree(new File(args[2]));
  for (String line; (line = IO.readln()) != null; ) {
    int[] words = Stream.of(line.split(" ")).mapToInt(Integer::parseInt).toArray();
    long beganNanos = System.nanoTime();
    for (int index = 1; index < words.length; index++) {
      LockSupport.parkNanos(beganNanos + 1_000_000_000L * index / words[0] - System.nanoTime());
      String flight = flights.get(words[index] % flights.size()).toString();
      producer.send(new ProducerRecord<>("flights", Integer.toString(words[index]), flight));
    }
  }
  System.exit(0);
}

/// A result has the origin as its key, and the count and the counted flight's number as its value.
Topology topology() {
  var builder = new StreamsBuilder();
  builder.<String, String>stream("flights")
      .map((number, flight) -> KeyValue.pair(originOf(flight), number))
      .groupByKey()
      .aggregate(
          () -> "0",
          (_, number, before) -> (Long.parseLong(before.split(" ")[0]) + 1) + " " + number,
          Materialized.<String, String>as(Stores.inMemoryKeyValueStore("by-origin")))
      .toStream()
      .to("counts");
  return builder.build();
}

String originOf(String flight) {
  try {
    return JSON.readTree(flight).get("origin").asText();
  } catch (IOException e) {
    throw new UncheckedIOException(e);
  }
}
