package barnabas.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.application.Cluster;
import barnabas.application.Consumer;
import barnabas.application.Producer;
import barnabas.client.TopicPartition;
import barnabas.console.http.Binding;
import barnabas.host.config.StartRefused;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The routes that describe and change a cluster without authentication.
class AdministrationTest {
  private static final Path DESCRIPTION = Path.of("../docs/reference/console-api.json");

  @TempDir static Path folder;
  @AutoClose private static SingleNode node;
  private static ApiClient api;

  @BeforeAll
  static void start() throws StartRefused {
    node = SingleNode.start(folder, Map.of());
    api = node.api();
  }

  /// `-Dconsole.write=true` writes the file, with a line for each path and each schema.
  @Test
  void theManualHasTheCurrentOpenApiDescription() throws IOException {
    JsonNode description = api.get("openapi.json");
    if (Boolean.getBoolean("console.write")) {
      Files.writeString(
          DESCRIPTION,
          description
                  .toString()
                  .replaceAll("(\"/[^\"]*\":\\{|\"[A-Z]\\w*\":\\{\"type\"|\"components\":)", "\n$1")
              + "\n");
    }

    assertThat(Binding.JSON.readTree(DESCRIPTION.toFile()))
        .as("run this test with -Dconsole.write=true")
        .isEqualTo(description);
  }

  @Test
  void aRequestThatWouldLoseRecordsNeedsForce() {
    api.send("POST topics", "{'name':'needed','partitions':1,'settings':{'retention.holds':'g'}}")
        .done();
    String old =
        "{'records':[{'timestampMs':%d}]".formatted(System.currentTimeMillis() - 700_000_000);
    String release = "{'settings':{'retention.holds':null}";

    assertThat(api.send("POST topics/needed/records", old + "}").refused(428)).contains("at once");
    api.send("POST topics/needed/records", old + ",'force':true}").done();
    assertThat(api.send("PATCH topics/needed", release + "}").refused(428)).contains("1 record");
    api.send("POST topics/needed/trim", "{'to':'latest','confirm':'needed'}").refused(428);
    assertThat(api.send("DELETE topics/needed?confirm=needed", "").refused(428))
        .contains("the hold g");
    api.send("POST groups/g/reset", "{'topics':[{'topic':'needed','to':'earliest'}],'confirm':'g'}")
        .done();
    assertThat(api.send("DELETE groups/g?confirm=g", "").refused(428)).contains("the hold g");
    api.send("DELETE groups/g?confirm=g&force=true", "").done();
    api.send("PATCH topics/needed", release + ",'force':true}").done();
    api.send("DELETE topics/needed?confirm=needed&force=true", "").done();
  }

  @Test
  void aTombstoneGoesToThePartitionsThatHaveItsKey() {
    api.send(
            "POST topics",
            "{'name':'keyed','partitions':3,'settings':{'cleanup.policy':'compact'}}")
        .done();
    String key = "'key':{'encoding':'TEXT','text':'k'}";
    for (int partition : List.of(0, 1)) {
      String record =
          "{'partition':%d,%s,'value':{'encoding':'TEXT','text':'v'}}".formatted(partition, key);
      api.send("POST topics/keyed/records", "{'records':[" + record + "]}").done();
    }

    api.send("POST topics/keyed/records", "{'records':[{" + key + "}]}").done();

    assertThat(api.get("topics/keyed").findValuesAsText("endOffset"))
        .containsExactly("2", "2", "0");
    assertThat(api.send("PATCH topics/keyed", "{'partitions':4}").refused(428))
        .contains("compacted");
    api.send("DELETE topics/keyed?confirm=keyed", "").done();
  }

  @Test
  void topicIsChangedAndNeedsItsNameToBeTrimmedOrDeleted() {
    api.send("POST topics", "{'name':'t','partitions':1,'settings':{'retention.ms':'1000000'}}")
        .done();
    api.send("POST topics/t/records", "{'records':[{},{},{}]}").done();

    assertThat(api.send("POST topics", "{'name':'t'}").refused(409)).contains("exists");
    assertThat(setting("retention.ms").toString())
        .contains("\"value\":\"1000000\",\"changed\":true,\"defaultValue\":\"604800000\"");
    api.send("PATCH topics/t", "{'partitions':9,'settings':{'retention.ms':'soon'}}").refused(400);
    api.send("PATCH topics/t", "{'settings':{'retention.ms':null}}").done();
    assertThat(setting("retention.ms").path("changed").asBoolean()).isFalse();
    assertThat(
            api.send("POST topics/t/trim", "{'to':'offset','value':'2'}")
                .done()
                .at("/moves/0/after")
                .asInt())
        .isEqualTo(2);
    api.send("POST topics/t/trim", "{'to':'latest','confirm':'T'}").refused(400);
    assertThat(api.get("topics/t").findValuesAsText("firstOffset")).containsExactly("0");
    String trimAll =
        "{'to':'latest','confirm':'t',"
            + "'previewed':[{'topic':'t','partition':%d,'after':%d,'end':1}]}";
    api.send("POST topics/t/trim", trimAll.formatted(7, 1)).refused(400);
    api.send("POST topics/t/trim", trimAll.formatted(0, -1)).done();
    api.send("POST topics/t/trim", trimAll.formatted(0, 1)).done();
    assertThat(api.get("topics/t").findValuesAsText("firstOffset")).containsExactly("1");
    api.send("POST topics/t/trim", "{'to':'offset','value':'2','confirm':'t'}").done();
    assertThat(api.get("topics/t").findValuesAsText("firstOffset")).containsExactly("2");
    api.send("DELETE topics/t", "").refused(400);
    api.send("DELETE topics/t?confirm=t", "").done();
    api.send("GET topics/t", "").refused(404);
  }

  @Test
  void groupIsResetOnlyWithoutMembersAndAfterAConfirmation() {
    String group = "groups/a%2F%3Cb%3E";
    String reset = "{'topics':[{'topic':'read','to':'shift','value':'-1'}],'confirm':'a/<b>'}";
    api.send("POST topics", "{'name':'read','partitions':1}").done();
    api.send("POST topics/read/records", "{'records':[{},{},{}]}").done();
    try (Cluster cluster = node.cluster();
        Consumer consumer =
            cluster.consumer(Map.of("group.id", "a/<b>", "auto.offset.reset", "earliest"))) {
      consumer.subscribe("read");
      assertThat(consumer.poll(Duration.ofMinutes(1))).hasSize(3);
      consumer.commit().join();

      assertThat(api.get(group).at("/members/0/partitions/0/topic").asText()).isEqualTo("read");
      assertThat(api.get(group).path("rebalances")).isNotEmpty();
      assertThat(api.send("POST " + group + "/reset", reset).refused(409)).contains("1 member");
    }

    assertThat(api.send("POST " + group + "/reset", reset).done().at("/moves/0/after").asInt())
        .isEqualTo(2);
    String preview = "{'topics':[{'topic':'read','to':'earliest'}]}";
    api.send("POST " + group + "/reset", preview).done();
    assertThat(api.send("POST " + group + "/reset", preview).done().at("/moves/0/before").asInt())
        .isEqualTo(2);
    String toPreviewedEnd =
        "{'topics':[{'topic':'read','to':'latest'}],'confirm':'a/<b>',"
            + "'previewed':[{'topic':'read','partition':0,'after':1,'end':1}]}";
    api.send("POST " + group + "/reset", toPreviewedEnd).done();
    assertThat(api.send("POST " + group + "/reset", preview).done().at("/moves/0/before").asInt())
        .isEqualTo(1);
    api.send("DELETE " + group + "?confirm=a%2F%3Cb%3E", "").done();
    api.send("GET " + group, "").refused(404);
  }

  @Test
  void groupShowsThePartitionsInWhichItHasNoOffset() {
    api.send("POST topics", "{'name':'half','partitions':2}").done();
    api.send("POST topics/half/records", "{'records':[{'partition':0},{'partition':1}]}").done();
    api.send(
            "POST groups/half/reset",
            "{'topics':[{'topic':'half','partitions':[0],'to':'latest'}],'confirm':'half'}")
        .done();

    assertThat(api.get("groups/half").path("uncommitted").toString())
        .isEqualTo("[{\"topic\":\"half\",\"partition\":1,\"end\":1}]");
    api.send("DELETE groups/half?confirm=half", "").done();
  }

  @Test
  void anOffsetBeyondTheEndIsMarkedInEveryViewOfItsGroup() {
    api.send("POST topics", "{'name':'short','partitions':2}").done();
    try (Cluster cluster = node.cluster();
        Consumer consumer = cluster.consumer(Map.of("group.id", "ahead"))) {
      consumer
          .commit(Map.of(new TopicPartition("short", 0), 0L, new TopicPartition("short", 1), 7L))
          .join();
    }

    for (String view : List.of("groups", "overview", "groups/ahead", "topics/short")) {
      assertThat(
              api.once(view, answer -> answer.text().contains("\"beyondEnd\":true"))
                  .done()
                  .findValuesAsText("beyondEnd"))
          .containsOnlyOnce("true");
    }
    api.send("DELETE groups/ahead?confirm=ahead", "").done();
  }

  @Test
  void openTransactionIsShownAndAborted() {
    api.send("POST topics", "{'name':'held','partitions':1}").done();
    try (Cluster cluster = node.cluster()) {
      Producer producer = cluster.producer(Map.of("transactional.id", "slow"));
      producer.initTransactions().join();
      producer.begin().join();
      producer.send("held", "value").join();

      assertThat(
              api.get("transactions").at("/transactions/0/open/partitions/0/heldOffsets").asInt())
          .isEqualTo(1);
      api.send("POST transactions/slow/abort", "{'confirm':'slow'}").done();
      api.send("POST transactions/slow/abort", "{'confirm':'slow'}").refused(409);
    }
  }

  @Test
  void theListOfSubjectsSkipsThoseDeletedMeanwhile() {
    String schema = "{'type':'AVRO','text':'{\\'type\\':\\'array\\',\\'items\\':\\'%s\\'}'}";
    List<String> names = IntStream.range(10, 40).mapToObj(i -> "gone" + i).toList();
    names.forEach(name -> api.send("POST schemas/" + name, schema.formatted("int")).done());

    var deletions =
        CompletableFuture.runAsync(
            () ->
                names
                    .reversed()
                    .forEach(
                        name ->
                            api.send("DELETE schemas/" + name + "?confirm=" + name, "").done()));
    while (!deletions.isDone()) {
      assertThat(api.get("schemas").has("subjects")).isTrue();
    }

    deletions.join();
    assertThat(api.get("schemas").findValuesAsText("name")).doesNotContainAnyElementsOf(names);
  }

  @Test
  void schemasAreComparedAndAnIncompatibleOneIsRefused() {
    String schema = "{'type':'AVRO','text':'{\\'type\\':\\'array\\',\\'items\\':\\'%s\\'}'}";
    api.send("POST schemas/a%2Fb", schema.formatted("int")).done();
    api.send("POST schemas/a%2Fb", schema.formatted("long")).done();

    api.send("POST schemas/a%2Fb", schema.formatted("string")).refused(409);
    assertThat(api.get("schemas").at("/subjects/0/version").asInt()).isEqualTo(2);
    assertThat(api.get("schemas/a%2Fb").path("compatibility").asText()).isEqualTo("BACKWARD");
    assertThat(api.get("schemas/a%2Fb/diff?from=1&to=2").findValuesAsText("change"))
        .containsExactly("SAME", "SAME", "REMOVED", "ADDED", "SAME");
  }

  @Test
  void oversizedInputFailsOnlyItsOwnRequest() {
    String name = "n".repeat(40_000);

    assertThat(api.send("POST topics", "{'name':'" + name + "'}").refused(400))
        .contains("too long");
    assertThat(
            api.send("PATCH quotas", "{'entity':{'user':'" + name + "'},'values':{}}").refused(400))
        .contains("too long");
    assertThat(api.send("POST acls", "{'acls':[" + "{},".repeat(1_000_000) + "{}]}").refused(400))
        .contains("Token count");
    assertThat(api.get("overview").path("nodes")).hasSize(1);
  }

  @Test
  void quotasAreSetAndRemoved() {
    api.send("PATCH quotas", "{'entity':{'user':null},'values':{'producer_byte_rate':1000000}}")
        .done();
    assertThat(api.get("quotas").at("/quotas/0/values/producer_byte_rate").asInt())
        .isEqualTo(1_000_000);

    api.send("PATCH quotas", "{'entity':{'user':null},'values':{'producer_byte_rate':null}}")
        .done();
    assertThat(api.get("quotas").path("quotas")).isEmpty();
  }

  @Test
  void otherWebPagesAreRefusedAlsoOnThisHost() throws IOException {
    URI console = URI.create(api.console());
    for (ApiClient page :
        List.of(
            api.with("Sec-Fetch-Site", "same-site"),
            api.with("Origin", "http://127.0.0.1:1"),
            api.with("Origin", "null"),
            api.with("User-Agent", "Mozilla/5.0").with("Accept-Language", "en"),
            api.with("Referer", "http://127.0.0.1:1/" + console.getAuthority()))) {
      page.send("POST topics", "{'name':'forged'}").refused(403);
      page.send("GET topics", "").refused(403);
    }

    assertThat(api.with("Origin", "http://" + console.getAuthority()).get("topics").toString())
        .doesNotContain("forged");
    try (var socket = new Socket(console.getHost(), console.getPort())) {
      socket
          .getOutputStream()
          .write(
              "GET /console/api/v1/topics HTTP/1.0\r\nHost: rebound.example\r\n\r\n"
                  .getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .contains(" 403 ", "Unknown Host");
    }
  }

  @Test
  void readOnlyConsoleRefusesEachChangingRoute(@TempDir Path other) throws StartRefused {
    try (SingleNode readOnly = SingleNode.start(other, Map.of("console.mode", "read-only"))) {
      Set<String> reading =
          Set.of(
              "/session",
              "/session/oidc/start",
              "/session/oidc/finish",
              "/topics/{topic}/records/search",
              "/topics/{topic}/table/preview",
              "/sql/statements",
              "/sql/query");
      for (var path : api.get("openapi.json").path("paths").properties()) {
        for (var operation : path.getValue().properties()) {
          if (!operation.getKey().equals("get") && !reading.contains(path.getKey())) {
            String route =
                operation.getKey().toUpperCase(Locale.ROOT)
                    + " "
                    + path.getKey().substring(1).replaceAll("[{}]", "");
            assertThat(readOnly.api().send(route, "{}").refused(403))
                .as(route)
                .contains("read-only");
          }
        }
      }
      assertThat(
              readOnly
                  .api()
                  .send("POST sql/statements", "{'sql':'SHOW TABLES; DROP TABLE t;'}")
                  .refused(403))
          .contains("read-only");
      assertThat(readOnly.api().get("overview").path("advice")).isEmpty();
    }
  }

  @Test
  void consoleIsOffIfSetOrIfTheRegistryHasItsOwnUsers(@TempDir Path other) throws StartRefused {
    String users =
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_schemas=\"secret\";";
    try (SingleNode off = SingleNode.start(other, Map.of("console.mode", "off"))) {
      assertThat(off.server().consoleUrl()).isNull();
      off.api().send("GET topics", "").refused(404);
    }
    try (SingleNode own =
        SingleNode.start(other, Map.of("listener.name.registry.plain.sasl.jaas.config", users))) {
      assertThat(own.server().consoleUrl()).isNull();
    }
  }

  @Test
  void aSinksDeadLetterTopicKeepsEveryLetter() {
    String sink = "{'settings':{'topics.regex':'.*shop.*'},'deadLetters':true}";
    api.send("POST topics", "{'name':'dead-letters.small'}").done();

    assertThat(api.send("PUT connectors/small", sink).refused(400)).contains("too large");
    api.send("DELETE topics/dead-letters.small?confirm=dead-letters.small", "").done();
  }

  @Test
  void aNewSinkNeedsADecisionOnTruncates() {
    String sink =
        "{'settings':{'connector.class':'JdbcSink','delete.enabled':'true','collection.name.format':'orders'}}";

    assertThat(api.send("PUT connectors/rows", sink).refused(400)).contains("truncate.enabled");
  }

  @Test
  void aDeadLetterIsSentAgainOnce() {
    api.send("POST topics", "{'name':'letters','partitions':1}").done();
    api.send("POST topics/letters/records", "{'records':[{'value':{'text':'a'}}]}").done();
    try (Cluster cluster = node.cluster();
        var worker = cluster.queueConsumer(Map.of("group.id", "post"))) {
      worker.subscribe("letters");
      worker.poll(Duration.ofMinutes(1)).getFirst().reject().join();
    }
    api.once("queues/post/dead-letters", answer -> answer.text().contains("letters\":[{"));
    String resend = "{'filter':{},'confirm':'post'}";

    assertThat(api.send("POST queues/post/resend", resend).done().path("sent").asInt()).isOne();
    assertThat(api.send("POST queues/post/resend", resend).done().path("sent").asInt()).isZero();

    api.send("DELETE groups/post?confirm=post&force=true", "").done();
    for (String topic : List.of("letters", "post.dlq", "post.dlq.resent")) {
      api.send("DELETE topics/" + topic + "?confirm=" + topic, "").done();
    }
  }

  private static JsonNode setting(String name) {
    return api.get("topics/t/settings")
        .path("settings")
        .valueStream()
        .filter(each -> each.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
