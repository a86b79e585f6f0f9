package barnabas.connect.converter;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.connect.BrokerRegistry;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.testkit.Barnabas;
import io.confluent.connect.avro.AvroConverter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.storage.Converter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RegistryConverterTest {
  @AutoClose
  private static final Barnabas BROKER =
      Barnabas.builder().tls().acls().user("worker", "a-secret").user("guest", "b-secret").start();

  private static final Schema ORDER =
      SchemaBuilder.struct().name("shop.Order").field("id", Schema.INT32_SCHEMA).build();
  private static final Struct ONE = new Struct(ORDER).put("id", 1);
  private static final Map<String, String> TRUST = new HashMap<>();

  private final RegistryClient registry =
      new ConverterSettings(SchemaType.AVRO, Map.of(), false).client();

  @BeforeAll
  static void giveTheWorkerItsCredentials() {
    BROKER.allow("worker", "ALL", "topic:*");
    Map<String, String> own = new HashMap<>();
    BROKER
        .clientProperties("worker")
        .forEach(
            (key, value) -> {
              if (key.startsWith("ssl.")) {
                TRUST.put("schema.registry." + key, value.toString());
              } else {
                own.put(key, value.toString());
              }
            });
    own.putAll(TRUST);
    own.put("schema.registry.url", BROKER.schemaRegistryUrl());
    own.put("basic.auth.credentials.source", "SASL_INHERIT");
    Map<String, String> worker = new HashMap<>(Map.of("group.id", "g"));
    own.forEach((key, value) -> worker.put(BrokerRegistry.PREFIX + key, value));

    assertThat(BrokerRegistry.takeFrom(worker)).containsOnlyKeys("group.id");
  }

  @Test
  void eachConverterRegistersItsSchemaAtTheBrokerAndReadsWhatItWrote() {
    List<Converter> all =
        ServiceLoader.load(Converter.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(RegistryConverter.class::isInstance)
            .toList();

    assertThat(all).hasSize(6);
    for (Converter converter : all) {
      String topic = converter.getClass().getSimpleName();
      converter.configure(Map.of(), true);
      SchemaAndValue back =
          converter.toConnectData(topic, converter.fromConnectData(topic, ORDER, ONE));

      assertThat(back.value()).hasToString("Struct{id=1}");
      assertThat(registry.version(topic + "-key", "latest")).isNotNull();
      assertThat(converter.fromConnectData(topic, null, null)).isNull();
      assertThat(converter.toConnectData(topic, null)).isEqualTo(SchemaAndValue.NULL);
    }
  }

  @Test
  void theWorkersCredentialsAreNotSentToAUrlThatAConnectorNames() {
    Map<String, String> named = new HashMap<>(TRUST);
    named.put("schema.registry.url", BROKER.schemaRegistryUrl());
    named.put("basic.auth.credentials.source", "SASL_INHERIT");

    assertThatThrownBy(() -> avro(named).fromConnectData("named", ORDER, ONE))
        .isInstanceOf(RetriableException.class)
        .cause()
        .hasFieldOrPropertyWithValue("status", 401);

    named.put("basic.auth.credentials.source", "USER_INFO");
    named.put("basic.auth.user.info", "worker:a-secret");

    assertThat(avro(named).fromConnectData("named", ORDER, ONE)).isNotEmpty();
  }

  @Test
  void aConnectorsOwnUserReplacesTheWorkers() {
    Converter guest = avro(Map.of("basic.auth.user.info", "guest:b-secret"));

    assertThatThrownBy(() -> guest.fromConnectData("guest", ORDER, ONE))
        .hasMessageContaining("User:guest");
  }

  @Test
  void anUnreachableRegistryIsRetriableAndABadRecordIsNot() throws IOException {
    byte[] good = avro(Map.of()).fromConnectData("faults", ORDER, ONE);
    int closedPort;
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      closedPort = socket.getLocalPort();
    }
    Converter cutOff =
        avro(Map.of("schema.registry.url", "http://u:hidden@127.0.0.1:" + closedPort));

    assertThatThrownBy(() -> cutOff.toConnectData("faults", good))
        .isInstanceOf(RetriableException.class)
        .hasMessageNotContaining("hidden");
    assertThatThrownBy(() -> cutOff.fromConnectData("faults", ORDER, ONE))
        .isInstanceOf(RetriableException.class);
    for (byte[] bad :
        List.of(new byte[] {'{', '}'}, new byte[] {0, 0, 9, 9, 9, 2}, Arrays.copyOf(good, 5))) {
      assertThatThrownBy(() -> avro(Map.of()).toConnectData("faults", bad))
          .isInstanceOf(DataException.class);
    }
    assertThatThrownBy(
            () -> avro(Map.of()).fromConnectData("faults", Schema.STRING_SCHEMA, "incompatible"))
        .isInstanceOf(DataException.class);
  }

  @Test
  void theSchemaIdMayBeInAHeaderWhichIsNotPassedOn() {
    Converter converter = avro(Map.of());
    byte[] record = converter.fromConnectData("header", ORDER, ONE);
    UUID guid =
        UUID.fromString(
            registry.endpoint().get("/subjects/header-value/versions/1").path("guid").asText());
    var headers = new RecordHeaders();
    headers.add(
        WireFormat.VALUE_HEADER,
        ByteBuffer.allocate(17)
            .put((byte) 1)
            .putLong(guid.getMostSignificantBits())
            .putLong(guid.getLeastSignificantBits())
            .array());

    Object read =
        converter
            .toConnectData("header", headers, Arrays.copyOfRange(record, 5, record.length))
            .value();
    converter.fromConnectData("header", headers, ORDER, ONE);

    assertThat(read).isEqualTo(ONE);
    assertThat(headers).isEmpty();
  }

  @Test
  void withoutAutomaticRegistrationItWritesWithARegisteredSchema() {
    String wider =
        "{'type':'record','name':'shop.Order','fields':[{'name':'id','type':'long'},{'name':'n','type':'string','default':'x'}]}";
    int id =
        registry.register(
            "fixed-value",
            RegistryClient.request(SchemaType.AVRO, wider.replace('\'', '"'), List.of()),
            false);

    for (var choice : Map.of("use.latest.version", "true", "use.schema.id", "" + id).entrySet()) {
      Converter converter =
          avro(Map.of("auto.register.schemas", "false", choice.getKey(), choice.getValue()));

      assertThat(
              converter
                  .toConnectData("fixed", converter.fromConnectData("fixed", ORDER, ONE))
                  .value())
          .hasToString("Struct{id=1,n=x}");
      assertThatThrownBy(() -> converter.fromConnectData("fixed", Schema.INT32_SCHEMA, 1))
          .hasMessageContaining("compatibility.strict");
    }
    Converter lookup = avro(Map.of("auto.register.schemas", "false"));
    assertThatThrownBy(() -> lookup.fromConnectData("fixed", ORDER, ONE))
        .isInstanceOf(DataException.class);
    assertThat(avro(Map.of()).fromConnectData("known", ORDER, ONE))
        .isEqualTo(lookup.fromConnectData("known", ORDER, ONE));
  }

  @Test
  void aStrategyNamesTheSubject() {
    String key = "value.subject.name.strategy";
    String prefix = "io.confluent.kafka.serializers.subject.";

    avro(Map.of(key, prefix + "RecordNameStrategy")).fromConnectData("t", ORDER, ONE);
    avro(Map.of(key, prefix + "TopicRecordNameStrategy")).fromConnectData("t", ORDER, ONE);

    assertThat(registry.endpoint().get("/subjects").toString())
        .contains("\"shop.Order\"", "\"t-shop.Order\"");
    assertThatThrownBy(() -> avro(Map.of(key, "my.Own"))).isInstanceOf(ConfigException.class);
    assertThatThrownBy(() -> avro(Map.of("schema.registry.url", "localhost")))
        .isInstanceOf(ConfigException.class);
  }

  @Test
  void protobufFieldsKeepTheirNumbersWhenColumnsComeAndGo() {
    for (String columns : List.of("id ssn city", "id city", "id zip city", "id zip city")) {
      SchemaBuilder row = SchemaBuilder.struct().name("Row");
      Stream.of(columns.split(" ")).forEach(name -> row.field(name, Schema.OPTIONAL_STRING_SCHEMA));
      var converter = new ProtobufRegistryConverter();
      converter.configure(Map.of(), false);

      converter.fromConnectData("rows", row.build(), new Struct(row.build()));
    }

    RegistryClient.Version latest = requireNonNull(registry.version("rows-value", "latest"));
    assertThat(latest.version()).isEqualTo(3);
    assertThat(latest.schema().canonicalText()).contains("reserved 2;", "zip = 4;", "city = 3;");
  }

  @Test
  void aFieldThatTheLatestVersionHasUnderAnotherNameIsNotDroppedSilently() {
    String text = "syntax = \"proto3\"; package shop; message Order { int32 order_id = 1; }";
    registry.register(
        "renamed-value", RegistryClient.request(SchemaType.PROTOBUF, text, List.of()), false);
    var converter = new ProtobufRegistryConverter();
    converter.configure(
        Map.of("auto.register.schemas", "false", "use.latest.version", "true"), false);

    assertThatThrownBy(() -> converter.fromConnectData("renamed", ORDER, ONE))
        .isInstanceOf(DataException.class)
        .hasMessageContaining("it has no field id");
  }

  @Test
  void aNullStaysNullInEachFormatWhateverItsFieldsDefault() {
    Schema row =
        SchemaBuilder.struct()
            .name("Row")
            .field("consent", SchemaBuilder.bool().optional().defaultValue(true).build())
            .field("count", Schema.OPTIONAL_INT32_SCHEMA)
            .field("note", SchemaBuilder.string().optional().defaultValue("none").build())
            .build();
    for (Converter converter :
        List.of(
            new AvroConverter(), new ProtobufRegistryConverter(), new JsonRegistryConverter())) {
      String topic = "nulls-" + converter.getClass().getSimpleName();
      converter.configure(Map.of(), false);

      Object back =
          converter
              .toConnectData(topic, converter.fromConnectData(topic, row, new Struct(row)))
              .value();

      assertThat(back).as(topic).hasToString("Struct{}");
    }
  }

  @Test
  void aNullIsRefusedForAProtobufFieldThatCannotHoldIt() {
    Schema row =
        SchemaBuilder.struct()
            .name("Row")
            .field("tags", SchemaBuilder.array(Schema.STRING_SCHEMA).optional().build())
            .build();

    assertThatThrownBy(() -> protobuf(Map.of()).fromConnectData("tags", row, new Struct(row)))
        .hasMessageContainingAll("field tags", "allow.null.as.empty=true");
    assertThat(
            protobuf(Map.of("allow.null.as.empty", "true"))
                .fromConnectData("tags", row, new Struct(row)))
        .isNotEmpty();
  }

  @Test
  void aUint64ThatWouldBecomeNegativeIsRefused() {
    String text = "syntax = \"proto3\"; message Row { uint64 n = 1; }";
    registry.register(
        "large-value", RegistryClient.request(SchemaType.PROTOBUF, text, List.of()), false);
    Schema row = SchemaBuilder.struct().name("Row").field("n", Schema.INT64_SCHEMA).build();
    byte[] large =
        protobuf(
                Map.of(
                    "auto.register.schemas",
                    "false",
                    "use.latest.version",
                    "true",
                    "allow.negative.uint64",
                    "true"))
            .fromConnectData("large", row, new Struct(row).put("n", -1L));

    assertThatThrownBy(() -> protobuf(Map.of()).toConnectData("large", large))
        .hasMessageContaining("18446744073709551615 does not fit");
  }

  @Test
  void aSchemaWithARuleForWritingIsRefused() {
    var request = RegistryClient.request(SchemaType.AVRO, "\"string\"", List.of());
    request
        .putObject("ruleSet")
        .putArray("domainRules")
        .addObject()
        .put("name", "hide")
        .put("kind", "TRANSFORM")
        .put("type", "ENCRYPT")
        .put("mode", "WRITEREAD");
    registry.register("ruled-value", request, false);

    assertThatThrownBy(() -> avro(Map.of()).fromConnectData("ruled", Schema.STRING_SCHEMA, "a"))
        .hasMessageContainingAll("rule hide", "ignore.rules=true");
    assertThat(
            avro(Map.of("ignore.rules", "true"))
                .fromConnectData("ruled", Schema.STRING_SCHEMA, "a"))
        .isNotEmpty();
  }

  private static Converter protobuf(Map<String, String> settings) {
    var converter = new ProtobufRegistryConverter();
    converter.configure(settings, false);
    return converter;
  }

  private static Converter avro(Map<String, String> settings) {
    var converter = new AvroConverter();
    converter.configure(settings, false);
    return converter;
  }
}
