package barnabas.compat.heap;

import static barnabas.compat.heap.LoadedBroker.times;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.heap.LoadedBroker.Load;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Has the console and the payload validation work on records that are far larger once they are
/// decoded or encoded.
record RecordLoads(LoadedBroker broker) {
  private static final String TOPICS = "/console/api/v1/topics/";
  private static final Map<String, String> VALIDATED =
      Map.of("confluent.value.schema.validation", "true", "schema.validation.level", "payload");

  List<Load> prepare() throws Exception {
    String level = avroRecord("Level", "{'name':'value','type':'int'}");
    String item = avroRecord("Item", "{'name':'level','type':" + level + "}");
    byte[] avro = create("avro", Map.of(), "AVRO", "{'type':'array','items':" + item + "}");
    send("avro", concat(avro, varint(2 * 650_000), new byte[650_001]));
    byte[] protobuf =
        create(
            "protobuf", Map.of(), "PROTOBUF", "syntax='proto3'; message M {repeated M items=1;}");
    send("protobuf", concat(protobuf, new byte[1], bytes("\n\0".repeat(450_000))));
    send(
        "json",
        concat(create("json", Map.of(), "JSON", "{}"), bytes("[" + "{},".repeat(300_000) + "{}]")));
    create(
        "defaults",
        Map.of(),
        "AVRO",
        avroRecord("D", "{'name':'text','type':'string','default':'" + "x".repeat(40_000) + "'}"));

    byte[] any =
        create(
            "any",
            VALIDATED,
            "PROTOBUF",
            "syntax='proto3'; import 'google/protobuf/any.proto'; message M {google.protobuf.Any any=1;}");
    String failing = "{'items':{'type':'string'}},".repeat(4);
    byte[] alternatives =
        create("alternatives", VALIDATED, "JSON", "{'anyOf':[" + failing + "{}]}");
    broker.createTopic("large", 1, Map.of());
    send("large", new byte[4_000_000]);
    listALargeBatch();
    browse("avro");
    broker.createTopic("huge", 1, Map.of());
    send("huge", new byte[(broker.heapMib << 20) / 15]);
    return List.of(
        times(2, () -> browse("avro")),
        () -> browse("protobuf"),
        () -> browse("json"),
        times(4, this::sendDefaults),
        () ->
            assertThat(broker.http(TOPICS + "huge/records", "").body())
                .contains("too large for this broker's heap"),
        times(4, this::listALargeBatch),
        () -> send("any", concat(any, new byte[1], field(1, nestedAny()))),
        () -> send("alternatives", concat(alternatives, bytes("[" + "1,".repeat(110_000) + "1]"))));
  }

  private void browse(String topic) throws Exception {
    for (String path : List.of("/records", "/records?text=absent", "/records.jsonl")) {
      assertThat(broker.http(TOPICS + topic + path, "").body()).contains("too large to decode");
    }
  }

  private void listALargeBatch() throws Exception {
    assertThat(broker.http(TOPICS + "large/records", "").body()).contains("\"offset\":0");
  }

  private void sendDefaults() throws Exception {
    assertThat(sendDefaults(10_000)).isEqualTo(413);
    assertThat(sendDefaults(100)).isEqualTo(200);
  }

  private int sendDefaults(int count) throws Exception {
    var records = Collections.nCopies(count, "{'value':{'text':'{}','encoding':'SCHEMA'}}");
    return broker.http(TOPICS + "defaults/records", "{'records':" + records + "}").statusCode();
  }

  /// Creates a topic with a schema, and returns the prefix of its values.
  private byte[] create(String topic, Map<String, String> configs, String type, String schema)
      throws Exception {
    broker.createTopic(topic, 1, configs);
    int id =
        Cli.JSON
            .readTree(broker.register(topic + "-value", type, schema).body())
            .required("id")
            .asInt();
    return ByteBuffer.allocate(5).putInt(1, id).array();
  }

  private void send(String topic, byte[] value) throws Exception {
    try (var producer = broker.producer("none")) {
      producer.send(new ProducerRecord<>(topic, value)).get();
    }
  }

  private static byte[] nestedAny() {
    byte[] any = field(2, new byte[1_200_000]);
    for (int depth = 0; depth < 95; depth++) {
      any = concat(field(1, bytes("t/google.protobuf.Any")), field(2, any));
    }
    return any;
  }

  private static String avroRecord(String name, String field) {
    return "{'type':'record','name':'" + name + "','fields':[" + field + "]}";
  }

  static byte[] field(int number, byte[] content) {
    return concat(varint(number << 3 | 2), varint(content.length), content);
  }

  private static byte[] varint(int value) {
    return value < 0x80
        ? new byte[] {(byte) value}
        : concat(new byte[] {(byte) (value | 0x80)}, varint(value >> 7));
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  static byte[] concat(byte[]... parts) {
    var all = new ByteArrayOutputStream();
    Stream.of(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }
}
