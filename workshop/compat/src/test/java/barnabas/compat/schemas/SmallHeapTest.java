package barnabas.compat.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.compat.Cli;
import barnabas.compat.harness.Broker;
import barnabas.compat.harness.Setup;
import barnabas.harness.Ports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// With the smallest default heap, no request or record within or beyond the registry's limits
/// stops the broker.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SmallHeapTest {
  private final int port = Ports.free();
  private final Broker broker =
      Broker.start(Setup.of(List.of(), "schema.registry.listener=" + port, List.of("-Xmx128m")));
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  SmallHeapTest() throws IOException, InterruptedException {}

  @AfterAll
  void stop() {
    http.shutdownNow();
    broker.close();
  }

  @Test
  void manySchemasJustWithinTheLimitAreRegisteredAtOnce() {
    List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      String fields = list(8_000, ",", n -> "{'name':'f" + n + "','type':'int'}");
      String messages = list(4_000, "", n -> "message M" + n + "{int32 a=1;int32 b=2;M0 c=3;}");
      String patterns = list(5_000, ",", n -> "{'pattern':'(a" + n + ")*x{99}'}");
      answers.add(
          register("a" + i, "AVRO", "{'type':'record','name':'R','fields':[" + fields + "]}"));
      answers.add(register("p" + i, "PROTOBUF", "syntax='proto3';" + messages));
      answers.add(register("j" + i, "JSON", "{'allOf':[" + "{},".repeat(18_000) + "{}]}"));
      answers.add(register("r" + i, "JSON", "{'allOf':[" + patterns + "]}"));
    }

    // On a slow machine, a change may reach its time limit behind the others.
    assertThat(answers.stream().map(CompletableFuture::join))
        .anyMatch(each -> each.statusCode() == 200)
        .filteredOn(each -> each.statusCode() != 200 && each.statusCode() != 503)
        .allSatisfy(each -> assertThat(each.body()).contains("50002", "timed out"));
    assertThat(register("large", "JSON", "[" + "{},".repeat(300_000) + "{}]").join().body())
        .contains("42201", "raise -Xmx");
  }

  @Test
  void aJsonRecordWithTooManyValuesIsRefused() throws IOException {
    Cli cli = Cli.of(broker);
    cli.run(
        "topics create t --config confluent.value.schema.validation=true --config schema.validation.level=payload");
    byte[] json = ("[" + "{},".repeat(200_000) + "{}]").getBytes(UTF_8);
    int id = idOf(register("t-value", "JSON", "{}"));
    byte[] value = ByteBuffer.allocate(5 + json.length).put((byte) 0).putInt(id).put(json).array();
    String line = "{\"value\":{\"base64\":\"" + Base64.getEncoder().encodeToString(value) + "\"}}";

    assertThat(cli.feed(line, "produce t --json --as-record").output()).contains("exceeds a limit");
  }

  @Test
  void clientsThatDoNotReadTheirResponsesHoldLittleMemory() throws IOException {
    int id = idOf(register("long", "JSON", "{'title':'" + "x".repeat(900_000) + "'}"));
    byte[] requests =
        ("GET /schemas/ids/" + id + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
            .repeat(8)
            .getBytes(UTF_8);
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        var socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(4_096);
        socket.connect(new InetSocketAddress("127.0.0.1", port));
        socket.getOutputStream().write(requests);
        assertThat(socket.getInputStream().read()).isEqualTo('H');
      }

      assertThat(register("short", "AVRO", "'int'").join().statusCode()).isEqualTo(200);
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  private CompletableFuture<HttpResponse<String>> register(
      String subject, String type, String text) {
    String body =
        Cli.JSON
            .createObjectNode()
            .put("schemaType", type)
            .put("schema", text.replace('\'', '"'))
            .toString();
    URI uri = URI.create("http://127.0.0.1:" + port + "/subjects/" + subject + "/versions");
    return http.sendAsync(
        HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static int idOf(CompletableFuture<HttpResponse<String>> answer) throws IOException {
    assertThat(answer.join().statusCode()).as(answer.join().body()).isEqualTo(200);
    return Cli.JSON.readTree(answer.join().body()).path("id").asInt();
  }

  private static String list(int count, String separator, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(joining(separator));
  }
}
