package barnabas.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.client.ProducerRecord;
import barnabas.host.config.StartRefused;
import barnabas.schemas.format.WireFormat;
import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Browsing, searching, sending and exporting records.
@Tag("slow")
class RecordsTest {
  @TempDir static Path folder;
  @AutoClose private static SingleNode node;
  private static ApiClient api;

  @BeforeAll
  static void start() throws StartRefused {
    node = SingleNode.start(folder, Map.of());
    api = node.api();
  }

  @Test
  void pagesGiveEachMatchOnceAndInOrderInBothDirections() {
    var random = new Random(1);
    // After the markers, which a search by time would find too.
    long firstMs = System.currentTimeMillis() + 1_000_000;
    api.send("POST topics", "{'name':'mixed','partitions':8}").done();
    List<String> committed = new ArrayList<>();
    try (Cluster cluster = node.cluster();
        Producer producer =
            cluster.producer(Map.of("transactional.id", "mixed", "compression.type", "lz4"))) {
      producer.initTransactions().join();
      for (int transaction = 0, id = 0; transaction < 30; transaction++) {
        producer.begin().join();
        List<String> values = new ArrayList<>();
        for (int left = random.nextInt(150); left >= 0; left--, id++) {
          String value =
              (random.nextInt(20) == 0 ? "Rare " : "usual ")
                  + id
                  + " "
                  + "x".repeat(random.nextInt(300));
          values.add(value);
          int partition = random.nextInt(10) < 7 ? 0 : random.nextInt(8);
          var _ =
              producer.send(
                  new ProducerRecord(
                      "mixed", partition, firstMs + id, null, UTF_8.encode(value), List.of()));
        }
        producer.flush().join();
        if (random.nextInt(4) == 0) {
          producer.abort().join();
        } else {
          producer.commit().join();
          committed.addAll(values);
        }
      }
    }
    api.once("topics/mixed/records?limit=1", page -> page.text().contains(committed.getLast()));
    api.once("transactions", answer -> !answer.text().contains("Prepare"));

    List<String> rare = committed.stream().filter(value -> value.startsWith("Rare")).toList();
    assertThat(all("mixed", "order=oldest&limit=97")).isEqualTo(committed);
    assertThat(all("mixed", "limit=97")).isEqualTo(committed.reversed());
    assertThat(all("mixed", "order=oldest&limit=3&text=rARE")).isEqualTo(rare);
    assertThat(all("mixed", "limit=3&text=rARE")).isEqualTo(rare.reversed());
    assertThat(all("mixed", "limit=1000&uncommitted=true")).hasSizeGreaterThan(committed.size());
    long middleMs = firstMs + Long.parseLong(committed.get(500).split(" ", -1)[1]);
    assertThat(all("mixed", "order=oldest&limit=999&time=" + Instant.ofEpochMilli(middleMs)))
        .isEqualTo(committed.subList(500, committed.size()));
    assertThat(all("mixed", "limit=999&time=" + Instant.ofEpochMilli(middleMs)))
        .isEqualTo(committed.subList(0, 501).reversed());
  }

  @Test
  void searchFindsEscapedTextAndFieldsWithDots() {
    create(
        "escaped",
        "{'value':{'text':'{\\'a\\':\\'AT\\\\u0026T http:\\\\/\\\\/x\\'}'}}",
        "{'value':{'text':'{\\'user.id\\':\\'ΟΔΟΣΤΡΩΜΑ\\'}'}}");

    assertThat(offsets("escaped", "text=at%26t")).containsExactly(0L);
    assertThat(offsets("escaped", "text=http%3A%2F%2Fx")).containsExactly(0L);
    assertThat(offsets("escaped", "field=user.id")).containsExactly(1L);
    assertThat(offsets("escaped", "field=user")).isEmpty();
    assertThat(offsets("escaped", "text=" + URLEncoder.encode("ΟΔΟΣ", UTF_8))).containsExactly(1L);
  }

  @Test
  void oneLateTimestampHidesNoRecordsBeforeATime() {
    create(
        "clocks",
        IntStream.range(0, 1_000)
            .mapToObj(i -> "{'timestampMs':" + (i == 3 ? 5_000 : i) + "}")
            .toArray(String[]::new));

    List<String> found =
        records("clocks", "time=1970-01-01T00:00:00.600Z&limit=1000").stream()
            .map(each -> each.path("offset").asText())
            .toList();

    assertThat(found).hasSize(600).startsWith("600").doesNotContain("3");
  }

  @Test
  void numberIsNotDecodedByAnotherTopicsSchema() {
    api.send("POST schemas/other-key", "{'type':'AVRO','text':'\\'long\\''}").done();
    long id = api.get("schemas/other-key/versions/1").path("id").asLong();
    byte[] number = ByteBuffer.allocate(8).putLong(id << 24 | 0x828305).array();
    String key =
        "{'key':{'encoding':'BASE64','text':'" + Base64.getEncoder().encodeToString(number) + "'}}";

    create("numbers", key);
    create("other", key);

    assertThat(api.get("topics/numbers/records").findValuesAsText("encoding"))
        .containsExactly("BASE64");
    assertThat(api.get("topics/other/records").findValuesAsText("encoding"))
        .containsExactly("SCHEMA");
  }

  @Test
  void bytesThatAreNoTextAreMarkedOrRefused() {
    create("bytes", "{'headers':[{'name':'h','value':{'text':'/w==','encoding':'base64'}}]}");

    assertThat(api.send("GET topics/bytes/records.csv", "").text()).contains("base64");
    api.send("POST topics/bytes/records", "{'records':[{'value':{'text':'a\\ud800b'}}]}")
        .refused(400);
  }

  @Test
  void followingGivesOnlyLaterRecordsAlsoOfNewPartitions() {
    create("live", "{'value':{'text':'old'}}");
    JsonNode first = api.get("topics/live/records?order=live");
    api.send("PATCH topics/live", "{'partitions':2}").done();
    api.send("POST topics/live/records", "{'records':[{'partition':1,'value':{'text':'new'}}]}")
        .done();

    JsonNode next =
        api.get("topics/live/records?order=live&cursor=" + first.path("cursor").asText());

    assertThat(first.path("records")).isEmpty();
    assertThat(next.findValuesAsText("text")).containsExactly("new");
  }

  @Test
  void searchFindsKeysHeadersFieldsAndOtherAlphabets() {
    create(
        "search",
        "{'key':{'text':'k1'},'value':{'text':'{\\'city\\':{\\'name\\':\\'Köln\\'},\\'n\\':[5,6.0]}'}}",
        "{'key':{'text':'k10'},'value':{'text':'{\\'city\\':{\\'name\\':\\'K\\\\u00f6ln\\'},\\'n\\':15}'}}",
        "{'key':{'text':'/w==','encoding':'base64'},'headers':[{'name':'trace','value':{'text':'Abc'}}]}");

    assertThat(offsets("search", "key=k1")).containsExactly(0L);
    assertThat(offsets("search", "key=%2Fw%3D%3D")).containsExactly(2L);
    assertThat(offsets("search", "text=K%C3%96LN")).containsExactly(0L, 1L);
    assertThat(offsets("search", "text=abc")).containsExactly(2L);
    assertThat(offsets("search", "field=city.name&text=k%C3%B6ln")).containsExactly(0L, 1L);
    assertThat(offsets("search", "field=n&text=5")).containsExactly(0L);
    assertThat(offsets("search", "field=n&text=6")).containsExactly(0L);
    assertThat(offsets("search", "field=n&text=%3E6")).containsExactly(1L);
    assertThat(offsets("search", "field=n&text=%3C%3D5")).containsExactly(0L);
    assertThat(offsets("search", "field=n&text=!%3D15")).containsExactly(0L);
    assertThat(offsets("search", "offset=1")).containsExactly(1L, 2L);
  }

  @Test
  void timesAndTextsCompareAndAllFiltersCombine() {
    create(
        "placed",
        "{'key':{'text':'a'},'value':{'text':'{\\'at\\':\\'2026-12-19\\',\\'by\\':\\'<nobody>\\'}'}}",
        "{'key':{'text':'a'},'value':{'text':'{\\'at\\':\\'2026-12-21\\',\\'by\\':\\'Ann\\'}'}}",
        "{'key':{'text':'b'},'value':{'text':'{\\'at\\':\\'2026-12-22\\',\\'by\\':\\'Zoe\\'}'}}");

    assertThat(offsets("placed", "field=at&text=%3E2026-12-20")).containsExactly(1L, 2L);
    assertThat(offsets("placed", "field=by&text=%3Em")).containsExactly(2L);
    assertThat(offsets("placed", "field=by&text=%3Cnobody%3E")).containsExactly(0L);
    assertThat(offsets("placed", "where=at%3E2026-12-20&key=a")).containsExactly(1L);
    assertThat(offsets("placed", "where=at%3E2026-12-20&text=zo")).containsExactly(2L);
  }

  @Test
  void binaryDataIsShownAndSearchedAsNumbersOrHex() {
    create(
        "counts",
        "{'key':{'text':'AAAABw==','encoding':'base64'},'value':{'text':'AAAAAAAAACo=','encoding':'base64'}}",
        "{'value':{'text':'odd'}}");

    assertThat(
            api.get("topics/counts/records?valueFormat=long&text=42")
                .at("/records/0/value")
                .toString())
        .contains("AAAAAAAAACo=", "\"formatted\":\"42\"");
    assertThat(offsets("counts", "valueFormat=long&text=%3E41")).containsExactly(0L);
    assertThat(offsets("counts", "valueFormat=long&text=%3E42")).isEmpty();
    assertThat(offsets("counts", "valueFormat=hex&text=002A")).containsExactly(0L);
    assertThat(offsets("counts", "keyFormat=int&key=7")).containsExactly(0L);
  }

  @Test
  void recordsWithASchemaAreSentAndSearchedAsJson() {
    api.send(
            "POST schemas/typed-value",
            "{'type':'protobuf','text':'syntax = \\'proto3\\'; message A { int32 a = 1; } message B { int32 delay = 1; }'}")
        .done();
    create("typed", "{'value':{'text':'{\\'delay\\':4711}','encoding':'SCHEMA','message':'B'}}");
    JsonNode value = api.get("topics/typed/records").at("/records/0/value");

    api.sendExactly(
            "POST topics/typed/records",
            "{\"records\":[{\"value\":" + value.toString().replace("4711", "42") + "}]}")
        .done();

    assertThat(all("typed", "order=oldest")).containsExactly("{\"delay\":4711}", "{\"delay\":42}");
    assertThat(offsets("typed", "text=471")).containsExactly(0L);
    assertThat(offsets("typed", "field=delay&text=42")).containsExactly(1L);
    assertThat(
            api.send(
                    "POST topics/typed/records",
                    "{'records':[{'value':{'text':'{\\'b\\':1}','encoding':'SCHEMA'}}]}")
                .refused(400))
        .contains("does not match schema");
  }

  @Test
  void keyWithASchemaHasItsStoredBytes() {
    api.send("POST schemas/keyed-key", "{'type':'JSON','text':'{}'}").done();
    int id = api.get("schemas/keyed-key/versions/1").path("id").asInt();
    byte[] key = WireFormat.write(id, new byte[0], "[1,  2]".getBytes(UTF_8));
    String stored = Base64.getEncoder().encodeToString(key);

    create("keyed", "{'key':{'encoding':'BASE64','text':'" + stored + "'}}");

    JsonNode shown = api.get("topics/keyed/records").at("/records/0/key");
    assertThat(shown.path("encoding").asText()).isEqualTo("SCHEMA");
    assertThat(shown.path("stored").asText()).isEqualTo(stored);
  }

  @Test
  void longValueIsMarkedAndCannotBeSentBackTruncated() {
    create("long", "{'value':{'text':'" + "x".repeat(100_000) + "'}}");

    JsonNode value = api.get("topics/long/records").at("/records/0/value");

    assertThat(value.path("truncated").asBoolean()).isTrue();
    assertThat(
            api.sendExactly("POST topics/long/records", "{\"records\":[{\"value\":" + value + "}]}")
                .refused(400))
        .contains("Truncated");
    assertThat(all("long", "full=true").getFirst()).hasSize(100_000);
  }

  @Test
  void unknownSchemaIdsDoNotStopTheDecodingOfKnownOnes() {
    api.send("POST schemas/binary-value", "{'type':'AVRO','text':'\\'int\\''}").done();
    Stream<String> unknown =
        IntStream.range(1_000, 1_050)
            .mapToObj(
                id ->
                    Base64.getEncoder()
                        .encodeToString(ByteBuffer.allocate(8).putInt(1, id).array()))
            .map(bytes -> "{'value':{'encoding':'BASE64','text':'" + bytes + "'}}");
    create(
        "binary",
        Stream.concat(unknown, Stream.of("{'value':{'encoding':'SCHEMA','text':'7'}}"))
            .toArray(String[]::new));

    assertThat(all("binary", "order=oldest&limit=100").getLast()).isEqualTo("7");
  }

  @Test
  void pageEndsByTheDecodedSizeOfItsRecords() {
    String symbol = "s".repeat(100_000);
    api.send(
            "POST schemas/wordy-value",
            "{'type':'AVRO','text':'{\\'type\\':\\'enum\\',\\'name\\':\\'E\\',\\'symbols\\':[\\'"
                + symbol
                + "\\']}'}")
        .done();
    int id = api.get("schemas/wordy-value/versions/1").path("id").asInt();
    String bytes = Base64.getEncoder().encodeToString(ByteBuffer.allocate(6).putInt(1, id).array());
    create(
        "wordy",
        Collections.nCopies(100, "{'value':{'encoding':'BASE64','text':'" + bytes + "'}}")
            .toArray(String[]::new));

    assertThat(api.get("topics/wordy/records?full=true&limit=100").path("records").size())
        .isBetween(1, 45);
    assertThat(offsets("wordy", "limit=100")).hasSize(100);
  }

  @Test
  void largeRecordsBehindSmallOnesAreFoundBackwards() {
    create("uneven", "{'key':{'text':'first'}}");
    for (int i = 0; i < 15; i++) {
      api.send(
              "POST topics/uneven/records",
              "{'records':[{'value':{'text':'" + "x".repeat(900_000) + "'}}]}")
          .done();
    }
    api.send("POST topics/uneven/records", "{'records':[" + "{},".repeat(99) + "{}]}").done();

    assertThat(records("uneven", "key=first")).hasSize(1);
    assertThat(records("uneven", "limit=1000").stream().map(each -> each.path("offset").asInt()))
        .isEqualTo(IntStream.range(0, 116).boxed().toList().reversed());
  }

  @Test
  void exportsKeepFormulasAsText() {
    create(
        "cells",
        "{'timestampMs':0,'key':{'text':'-5'},'value':{'text':'=1+\\'2\\'\\n'}}",
        "{'timestampMs':1000,'key':{'text':' @a'}}");

    assertThat(api.send("GET topics/cells/records.csv?order=oldest", "").text())
        .endsWith(
            "\r\n0,0,1970-01-01T00:00:00Z,\"-5\",\"'=1+\"\"2\"\"\n\",,TEXT,TEXT,\r\n0,1,1970-01-01T00:00:01Z,\"' @a\",,,TEXT,,\r\n");
    assertThat(api.send("GET topics/cells/records.jsonl?limit=1", "").text().lines())
        .singleElement()
        .asString()
        .contains("\" @a\"");
  }

  @Test
  void badInputIsNamed() {
    create("bad", "{}");

    assertThat(api.send("GET topics/bda/records", "").refused(404)).contains("no topic bda");
    assertThat(api.send("GET topics/bad/records?partition=1", "").refused(404))
        .contains("no partition 1");
    assertThat(api.send("GET topics/bad/records?order=up", "").refused(400))
        .contains("'order'", "NEWEST");
    assertThat(api.send("GET topics/bad/records?limt=1", "").refused(400)).contains("'limt'");
    assertThat(api.send("GET topics/bad/records?cursor=x", "").refused(400)).contains("'cursor'");
    assertThat(api.send("GET topics/bad/records?time=soon", "").refused(400)).contains("soon");
    assertThat(api.send("POST topics/bad/records", "{'records':[{'value':{}}]}").refused(400))
        .isEqualTo("'records[].value.text' is required.");
    assertThat(
            api.send(
                    "POST topics/bad/records",
                    "{'records':[{'value':{'text':'" + "x".repeat(2 << 20) + "'}}]}")
                .refused(400))
        .contains("MESSAGE_TOO_LARGE");
  }

  @Test
  void aSearchBackFromATimeFindsItsRecordsInAnyOrder() {
    create(
        "disorder",
        IntStream.range(0, 1_000)
            .mapToObj(
                i ->
                    "{'timestampMs':%d,'value':{'text':'%s'}}"
                        .formatted(i == 999 ? 1 : 9_000, "x".repeat(200)))
            .toArray(String[]::new));

    assertThat(records("disorder", "time=1970-01-01T00:00:05Z")).hasSize(1);
  }

  @Test
  void anExportNamesThePartitionsThatEndBeforeAnOpenTransaction() throws Exception {
    create("open", "{'value':{'text':'a'}}");
    try (Cluster cluster = node.cluster();
        Producer producer = cluster.producer(Map.of("transactional.id", "open"))) {
      producer.begin().join();
      producer.send("open", "b").join();
      var request =
          HttpRequest.newBuilder(URI.create(api.console() + "api/v1/topics/open/records/export"));

      var response = api.http().send(request.build(), HttpResponse.BodyHandlers.ofString());

      assertThat(response.body()).hasLineCount(1);
      assertThat(response.headers().firstValue("Open-Transaction-Partitions")).contains("0");
    }
  }

  private static void create(String topic, String... records) {
    api.send("POST topics", "{'name':'" + topic + "','partitions':1}").done();
    api.send(
            "POST topics/" + topic + "/records",
            "{'force':true,'records':[" + String.join(",", records) + "]}")
        .done();
  }

  private static List<Long> offsets(String topic, String query) {
    return records(topic, "order=oldest&" + query).stream()
        .map(each -> each.path("offset").asLong())
        .toList();
  }

  private static List<String> all(String topic, String query) {
    return records(topic, query).stream().map(each -> each.at("/value/text").asText()).toList();
  }

  private static List<JsonNode> records(String topic, String query) {
    List<JsonNode> records = new ArrayList<>();
    for (String cursor = ""; ; ) {
      JsonNode page = api.get("topics/" + topic + "/records?" + query + cursor);
      page.path("records").forEach(records::add);
      if (page.path("remainingOffsets").asLong() == 0) {
        return records;
      }
      cursor = "&cursor=" + page.path("cursor").asText();
    }
  }
}
