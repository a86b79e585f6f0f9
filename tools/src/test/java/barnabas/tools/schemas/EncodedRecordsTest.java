package barnabas.tools.schemas;

import static barnabas.tools.schemas.Fixtures.ID;
import static barnabas.tools.schemas.Fixtures.NOTE;
import static barnabas.tools.schemas.Fixtures.file;
import static barnabas.tools.schemas.Fixtures.json;
import static barnabas.tools.schemas.Fixtures.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.record.DeadLetterHeaders;
import barnabas.tools.Broker;
import barnabas.tools.CommandResult;
import barnabas.tools.Main;
import barnabas.tools.output.Json;
import barnabas.tools.output.JsonValue;
import barnabas.tools.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `produce` and `consume` with the schemas of a real registry.
@Tag("slow")
class EncodedRecordsTest {
  private static final String ORDER = json("{'id':1,'note':'a'}");

  @TempDir static Path folder;
  @AutoClose private static Broker broker;
  private static String avro;

  @BeforeAll
  static void start() throws Exception {
    broker = Fixtures.broker(folder.resolve("data"));
    avro = file(folder, "order.avsc", record("Order", ID, NOTE));
    broker.input(ORDER, "produce", "orders", "--value-schema", avro).done();
  }

  @Test
  void aTerminalGetsJsonAndAPipeGetsTheWireFormat() {
    assertThat(onTerminal("orders")).isEqualTo(ORDER + "\n");
    assertThat(onTerminal("orders", "--no-decode")).startsWith("\\u0000\\u0000");
    assertThat(broker.run("consume", "orders").out()).isEqualTo("\0\0\0\0\1\2\2a\n");
    assertThat(broker.run("consume", "orders", "--json").out()).doesNotContain("SchemaId");
    assertThat(broker.run("consume", "orders", "--decode").done()).containsExactly(ORDER);
  }

  @Test
  void binaryDataIsPrintedAsNumbersOrHex() {
    broker
        .input(json("{'key':'k','value':{'base64':'AAAAAAAAACo='}}"), "produce", "counts", "--json")
        .done();

    assertThat(
            broker
                .run(
                    "consume",
                    "counts",
                    "--key-format=hex",
                    "--value-format=long",
                    "--format=%k %s")
                .done())
        .containsExactly("6b 42");
  }

  @Test
  void deadLettersAreDecodedAndSearched() {
    broker.run("queues", "set", "packers", "--dead-letters").done();
    Map<String, String> headers =
        Map.of(
            DeadLetterHeaders.GROUP,
            "packers",
            DeadLetterHeaders.TOPIC,
            "orders",
            DeadLetterHeaders.PARTITION,
            "0",
            DeadLetterHeaders.OFFSET,
            "0");
    broker
        .input(
            Json.of(Map.of("headers", headers, "value", ORDER)),
            "produce",
            "packers.dlq",
            "--json",
            "--as-record",
            "--value-schema-id=1")
        .done();

    assertThat(broker.run("queues", "dead", "packers", "--text", "\"NOTE\":").out())
        .contains(ORDER);
    assertThat(broker.run("queues", "resend", "packers", "--text", "note").out())
        .startsWith("0 dead letters");
    assertThat(broker.run("queues", "resend", "packers", "--topic=orders", "--text=1").out())
        .startsWith("1 dead letter");
  }

  @Test
  void aSchemaIsChosenBySubjectOrIdForAnyInputFormat() {
    String indented = json("\uFEFF{\r\n 'id': 1,\r\n 'note': 'a'\r\n}\r\n\r\n");

    broker.input(indented, "produce", "chosen", "--value-subject", "orders-value").done();
    broker.input("id,note\n1,a\n", "produce", "chosen", "--csv", "--value-schema-id", "1").done();

    assertThat(broker.run("consume", "chosen", "--decode").done()).containsExactly(ORDER, ORDER);
    assertThat(broker.input(ORDER, "produce", "chosen", "--value-schema-id", "999").refused())
        .contains("no schema with the id 999");
  }

  @Test
  void protobufAndJsonSchemaAreWrittenAndRead() {
    String proto =
        file(folder, "m.proto", "syntax = 'proto3'; message A {} message B { string s = 1; }");
    String object = file(folder, "o.json", "{'type':'object','required':['s']}");
    String line = json("{'s':'x'}");

    broker.input(line, "produce", "proto", "--value-schema", proto, "--value-message", "B").done();
    broker.input(line, "produce", "json", "--value-schema", object).done();

    assertThat(broker.run("consume", "proto").out()).endsWith("\2\2\n\1x\n");
    assertThat(broker.run("consume", "proto", "json", "--decode").done())
        .containsExactly(line, line);
  }

  @Test
  void keysAndTombstonesSurviveACopyThroughDecodedJson() {
    String key = file(folder, "key.avsc", "'string'");
    String lines = "17:" + ORDER + "\nSFO:-\n\"\\\"q\\\"\":-\n";
    broker
        .input(
            lines,
            "produce",
            "keyed",
            "-K:",
            "--null=-",
            "--key-schema",
            key,
            "--value-schema",
            avro)
        .done();

    String decoded = broker.run("consume", "keyed", "--json", "--decode").out();
    broker
        .input(
            decoded, "produce", "copy", "--json", "--key-subject=keyed-key", "--value-schema-id=1")
        .done();

    assertThat(decoded).contains(json("'key':'17','value':") + ORDER, "\"valueSchemaId\":1");
    assertThat(broker.run("consume", "copy", "--json").out())
        .isEqualTo(broker.run("consume", "keyed", "--json").out().replace("keyed", "copy"));
    assertThat(onTerminal("keyed", "--format", "%k %s\\n")).contains("\"SFO\" null\n");
  }

  @Test
  void aBadLineStopsWithItsNumberAndFieldAfterTheEarlierLinesAreWritten() {
    broker.run("topics", "create", "bad").done();
    String lines = ORDER + "\n\n" + json("{'id':'x'}\n") + ORDER + "\n";

    CommandResult ran = broker.input(lines, "produce", "bad", "--value-subject", "orders-value");

    assertThat(ran.refused()).contains("line 3: ", "field id", "1 record acknowledged");
    assertThat(broker.run("consume", "bad", "--decode").done()).containsExactly(ORDER);
  }

  @Test
  void aGuidInAHeaderIsDecoded() {
    JsonValue shown = JsonValue.of(broker.run("schemas", "show", "orders-value", "--json").out());
    UUID guid = UUID.fromString(shown.at("guid").text());
    ByteBuffer header = ByteBuffer.allocate(17).put((byte) 1);
    header.putLong(guid.getMostSignificantBits()).putLong(guid.getLeastSignificantBits());
    String line =
        "{'headers':{'__value_schema_id':%s},'value':'\\u0002\\u0002a'}".formatted(base64(header));

    broker.input(json(line), "produce", "guid", "--json", "--as-record").done();

    assertThat(broker.run("consume", "guid", "--decode").done()).containsExactly(ORDER);
    assertThat(broker.run("schemas", "show", "--id", guid.toString()).out()).contains("note");
  }

  @Test
  void recordsThatOnlySeemToNameASchemaArePrintedAsTheyAreWithFewRequests() throws IOException {
    String others =
        IntStream.range(0, 200)
            .mapToObj(i -> ByteBuffer.allocate(5).put((byte) 0).putInt(1_000 + i))
            .map(value -> json("{'value':%s}\n".formatted(base64(value))))
            .collect(Collectors.joining());
    broker.input(others, "produce", "binary", "--json", "--as-record").done();
    broker.input("\0\n\0\0\0\0\0\0\0\7\n\0\0\0\0\1\2\n", "produce", "binary").done();
    String raw = broker.run("consume", "binary").out();
    broker.input(ORDER, "produce", "binary", "--value-schema-id", "1").done();

    CommandResult decoded = broker.run("consume", "binary", "--decode");

    assertThat(decoded.code()).isOne();
    assertThat(decoded.out()).isEqualTo(raw + ORDER + "\n");
    assertThat(decoded.err()).contains("no schema with id 1000").hasLineCount(6);
    try (var empty = new OtherRegistry(Map.of("/schemas", "[]"), 40403)) {
      assertThat(
              broker.run("consume", "binary", "--decode", "--schema-registry", empty.url()).code())
          .isOne();
      assertThat(empty.authorizations).hasSizeLessThan(20);
    }
  }

  @Test
  void aFailingRegistryIsAskedOnceAndOnlyIfARecordNeedsIt() throws IOException {
    broker.input("text\n", "produce", "plain").done();
    broker.input((ORDER + "\n").repeat(50), "produce", "many", "--value-schema-id", "1").done();
    try (var failing = new OtherRegistry(Map.of(), 50001)) {
      String option = "--schema-registry=" + failing.url();

      broker.run("consume", "plain", "--decode", option).done();
      broker.run("consume", "many", option).done();
      assertThat(failing.authorizations).isEmpty();
      CommandResult ran = broker.run("consume", "many", "--decode", option);

      assertThat(failing.authorizations).hasSize(1);
      assertThat(ran.out()).isEqualTo(broker.run("consume", "many").out());
      assertThat(ran.code()).isOne();
    }
  }

  @Test
  void theSchemaDecidesWhichCellsAreStrings() {
    broker.input("id,note\n1,12345\n", "produce", "cells", "--csv", "--value-schema-id=1").done();

    assertThat(broker.run("consume", "cells", "--decode").done())
        .containsExactly(json("{'id':1,'note':'12345'}"));
  }

  @Test
  void aDecodedRecordIsNotCopiedAsPlainJson() {
    String decoded = broker.run("consume", "orders", "--json", "--decode").out();

    assertThat(broker.input(decoded, "produce", "plain", "--json").refused())
        .contains("--value-subject");
  }

  private static String base64(ByteBuffer bytes) {
    return "{'base64':'" + Base64.getEncoder().encodeToString(bytes.array()) + "'}";
  }

  private static String onTerminal(String... args) {
    var out = new ByteArrayOutputStream();
    var piped = new Terminal(InputStream.nullInputStream(), out, System.err);
    var screen = new Terminal.Interactive(false, true, false);
    Main.run(
        new Terminal(piped.in(), piped.out(), System.err, screen),
        Stream.concat(Stream.of("consume", "-b", broker.address), Stream.of(args))
            .toArray(String[]::new));
    return out.toString(UTF_8);
  }
}
