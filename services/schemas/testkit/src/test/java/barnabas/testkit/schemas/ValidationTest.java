package barnabas.testkit.schemas;

import static barnabas.testkit.schemas.Records.bytes;
import static barnabas.testkit.schemas.Rest.avro;
import static barnabas.testkit.schemas.Rest.schema;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.testkit.Barnabas;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValidationTest {
  private static final String NOTE = "{'name':'note','type':'string'}";
  private static final byte[] VALID = {2, 'x'};

  /// A string that claims more bytes than there are.
  private static final byte[] TRUNCATED = {40, 'x'};

  private static final Map<String, String> PAYLOAD = Map.of("schema.validation.level", "payload");

  private final Barnabas broker = Barnabas.start();
  private final Rest rest = new Rest(broker.schemaRegistryUrl());
  private final KafkaProducer<byte[], byte[]> producer = Records.producer(broker, Map.of());

  @AfterEach
  void stop() {
    producer.close();
    broker.close();
  }

  @Test
  void anIdMustBelongToTheTopicsSubject() throws Exception {
    createOrders(Map.of());
    int own = rest.register("orders-value", avro(NOTE));
    int other = rest.register("other-value", avro());

    assertRefused(bytes("plain text"), "the value names no schema");
    assertRefused(framed(99, VALID), "id 99, which is not registered");
    assertRefused(framed(other, VALID), "not a version of the subject 'orders-value'");
    send(framed(own, TRUNCATED)).get();
    send(null).get();

    assertThat(Records.read(broker, "orders")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "gzip"})
  void aRefusalNamesTheRecordAndTheField(String compression) {
    createOrders(PAYLOAD);
    int id = rest.register("orders-value", avro(NOTE));

    try (var batching =
        Records.producer(broker, Map.of("linger.ms", 60_000, "compression.type", compression))) {
      var good = batching.send(new ProducerRecord<>("orders", framed(id, VALID)));
      var bad = batching.send(new ProducerRecord<>("orders", framed(id, TRUNCATED)));
      batching.flush();

      assertThatThrownBy(bad::get)
          .hasCauseInstanceOf(InvalidRecordException.class)
          .hasMessageContaining("field note");
      assertThatThrownBy(good::get).hasMessageContaining("part of a batch");
    }
    assertThat(Records.read(broker, "orders")).isEmpty();
  }

  @Test
  void protobufAndJsonPayloadsAreChecked() throws Exception {
    createOrders(PAYLOAD);
    rest.put("/config", "{'compatibility':'NONE'}").ok();
    int proto =
        rest.register(
            "orders-value", schema("PROTOBUF", "syntax='proto3'; message M { string s = 1; }"));
    int json =
        rest.register("orders-value", schema("JSON", "{'properties':{'n':{'type':'integer'}}}"));

    send(framed(proto, new byte[] {0, 10, 1, 'x'})).get();
    send(framed(json, bytes("{'n':1}"))).get();

    assertRefused(framed(proto, new byte[] {0, 8, 1}), "field s");
    assertRefused(framed(json, bytes("{'n':'one'}")), "field n");
  }

  @Test
  void aHeaderMayNameTheSchemaByItsGuid() throws Exception {
    createOrders(PAYLOAD);
    UUID guid = UUID.fromString(rest.offer("orders-value", avro(NOTE)).ok().path("guid").asText());
    var header = ByteBuffer.allocate(17).put((byte) 1);
    header.putLong(guid.getMostSignificantBits()).putLong(guid.getLeastSignificantBits());
    var record = new ProducerRecord<byte[], byte[]>("orders", VALID);
    record.headers().add("__value_schema_id", header.array());

    assertThat(producer.send(record).get().offset()).isZero();
  }

  @Test
  void keysHaveTheirOwnSettingAndStrategy() throws Exception {
    broker.createTopic(
        "orders",
        1,
        Map.of(
            "confluent.key.schema.validation",
            "true",
            "confluent.key.subject.name.strategy",
            "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"));
    int id = rest.register("orders-key", avro(NOTE));
    var record = new ProducerRecord<>("orders", framed(id, VALID), bytes("anything"));

    assertThatThrownBy(() -> producer.send(record).get())
        .hasMessageContaining("'orders-RECORD_NAME'");
    rest.register("orders-Order", avro(NOTE));

    assertThat(producer.send(record).get().offset()).isZero();
  }

  @Test
  void theActionLogStoresInvalidRecords() throws Exception {
    createOrders(Map.of("schema.validation.action", "log"));

    assertThat(send(bytes("plain text")).get().offset()).isZero();
  }

  @Test
  void pipelinedBatchesKeepTheirOrder() throws Exception {
    createOrders(PAYLOAD);
    int id = rest.register("orders-value", avro(NOTE));
    List<Future<RecordMetadata>> sent = new ArrayList<>();

    try (var small = Records.producer(broker, Map.of("batch.size", 100))) {
      IntStream.range(0, 1_000)
          .forEach(_ -> sent.add(small.send(new ProducerRecord<>("orders", framed(id, VALID)))));
    }

    for (int i = 0; i < sent.size(); i++) {
      assertThat(sent.get(i).get().offset()).isEqualTo(i);
    }
  }

  @Test
  void aLeaderAcceptsASchemaThatAnotherNodeHasJustRegistered() throws Exception {
    try (var cluster = Barnabas.cluster(3);
        var sender = Records.producer(cluster, Map.of())) {
      cluster.createTopic("orders", 3, Map.of("confluent.value.schema.validation", "true"));
      var first = new Rest(cluster.schemaRegistryUrl().split(",", -1)[0]);

      for (int i = 0; i < 6; i++) {
        int id =
            first.register("orders-value", avro("{'name':'f" + i + "','type':'int','default':0}"));

        assertThat(
                sender
                    .send(new ProducerRecord<>("orders", i % 3, null, framed(id, VALID)))
                    .get()
                    .offset())
            .isEqualTo(i / 3);
      }
    }
  }

  @Test
  void aKeyMayEndWithAWindow() throws Exception {
    createOrders(
        Map.of("confluent.key.schema.validation", "true", "schema.validation.level", "payload"));
    byte[] key = framed(rest.register("orders-key", avro(NOTE)), VALID);

    for (int more : List.of(0, 8, 16)) {
      producer.send(keyed(Arrays.copyOf(key, key.length + more))).get();
    }

    assertThatThrownBy(() -> producer.send(keyed(Arrays.copyOf(key, key.length + 7))).get())
        .hasCauseInstanceOf(InvalidRecordException.class);
  }

  @Test
  void aSubjectMayBeAnAliasIntoAnotherContext() throws Exception {
    createOrders(PAYLOAD);
    rest.register("other-value", avro());
    int id = rest.register(":.c:real", avro(NOTE));
    rest.put("/config/orders-value", "{'alias':':.c:real'}").ok();

    send(framed(id, VALID)).get();

    assertRefused(framed(id, TRUNCATED), "field note");
  }

  private void createOrders(Map<String, String> configs) {
    Map<String, String> all = new HashMap<>(configs);
    all.put("confluent.value.schema.validation", "true");
    broker.createTopic("orders", 1, all);
  }

  private Future<RecordMetadata> send(byte @Nullable [] value) {
    return producer.send(new ProducerRecord<>("orders", value));
  }

  private static ProducerRecord<byte[], byte[]> keyed(byte[] key) {
    return new ProducerRecord<>("orders", key, null);
  }

  private void assertRefused(byte[] value, String message) {
    assertThatThrownBy(() -> send(value).get())
        .hasCauseInstanceOf(InvalidRecordException.class)
        .hasMessageContaining(message);
  }

  private static byte[] framed(int id, byte[] payload) {
    return ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload).array();
  }
}
