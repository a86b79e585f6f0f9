package barnabas.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import barnabas.broker.session.Interception;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.config.ConfigResource;
import barnabas.record.Compression;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsRequest;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.GetTelemetrySubscriptionsRequest;
import barnabas.wire.GetTelemetrySubscriptionsResponse;
import barnabas.wire.PushTelemetryRequest;
import barnabas.wire.PushTelemetryResponse;
import barnabas.wire.Uuid;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/// Tests the APIs by which clients push their metrics.
class TelemetryTest {
  private final OneNode node =
      new OneNode(new SimWorld(1), Interception.NONE, Map.of("telemetry.max.bytes", "1000"));
  private final Caller caller = node.caller("orders-1");
  private final List<String> received = new ArrayList<>();

  TelemetryTest() {
    for (var shard : node.node.shards()) {
      shard.exportTelemetryTo(
          (client, prefixes, otlp, keepMs) -> {
            String text = UTF_8.decode(otlp).toString();
            received.add(client.clientId() + " " + prefixes + " " + text + " " + keepMs);
            return !text.equals("malformed");
          });
    }
  }

  /// @param configs keys and values in turn
  static AlterConfigs subscription(String name, String... configs) {
    List<AlterConfigs.Operation> operations = new ArrayList<>();
    for (int i = 0; i < configs.length; i += 2) {
      operations.add(
          new AlterConfigs.Operation(configs[i], AlterConfigs.ChangeKind.SET, configs[i + 1]));
    }
    var change = new AlterConfigs.Change(ConfigResource.clientMetrics(name), operations);
    return new AlterConfigs(List.of(change), true, false);
  }

  @Test
  void theApisAreAdvertisedOnlyWhileThereIsASubscription() {
    assertThat(advertised())
        .doesNotContain(ApiKey.GET_TELEMETRY_SUBSCRIPTIONS, ApiKey.PUSH_TELEMETRY);
    node.submit(subscription("s", "metrics", "*"));
    assertThat(advertised()).contains(ApiKey.GET_TELEMETRY_SUBSCRIPTIONS, ApiKey.PUSH_TELEMETRY);
    node.submit(subscription("s"));
    assertThat(advertised()).doesNotContain(ApiKey.PUSH_TELEMETRY);
    assertThat(ask(Uuid.ZERO).requestedMetrics()).isEmpty();
  }

  @Test
  void aClientGetsTheSumOfTheSubscriptionsWhoseRulesAllMatch() {
    node.submit(
        subscription(
            "a",
            "metrics",
            "a.",
            "interval.ms",
            "5000",
            "match",
            "client_id=orders-.*,client_source_port=[0-9]+"));
    node.submit(
        subscription(
            "b",
            "metrics",
            "b.,a.",
            "match",
            "client_software_name=test,client_software_version=1"));
    node.submit(
        subscription("part", "metrics", "c.", "interval.ms", "100", "match", "client_id=orders"));
    node.submit(
        subscription(
            "half", "metrics", "*", "match", "client_id=orders-1,client_source_address=elsewhere"));
    advertised();

    var wanted = ask(Uuid.ZERO);

    assertThat(wanted.requestedMetrics()).containsExactly("a.", "b.");
    assertThat(wanted.pushIntervalMs()).isEqualTo(5000);
    assertThat(wanted.clientInstanceId()).isNotEqualTo(Uuid.ZERO);
  }

  @Test
  void aClientPushesOnceInAnIntervalAndOnceMoreAtItsEnd() {
    node.submit(subscription("s", "metrics", "a.", "interval.ms", "30000"));
    PushTelemetryRequest push = push("one");

    assertThat(ask(push.clientInstanceId()).errorCode())
        .isEqualTo(ErrorCode.THROTTLING_QUOTA_EXCEEDED.code());
    assertThat(send(push)).isEqualTo(ErrorCode.NONE);
    assertThat(send(push)).isEqualTo(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    node.world.runFor(30_000);
    assertThat(send(push)).isEqualTo(ErrorCode.NONE);
    assertThat(send(push.withTerminating(true))).isEqualTo(ErrorCode.NONE);
    assertThat(send(push.withTerminating(true))).isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(received)
        .containsExactly(
            "orders-1 [a.] one 90000", "orders-1 [a.] one 90000", "orders-1 [a.] one 60000");
  }

  @Test
  void aSubscriptionIdIsValidOnAnotherConnectionUntilTheSubscriptionChanges() {
    node.submit(subscription("s", "metrics", "a."));
    PushTelemetryRequest push = push("one");

    assertThat(node.caller().call(push, PushTelemetryResponse.class).errorCode()).isZero();
    node.submit(subscription("s", "metrics", "b.,*"));
    assertThat(send(push)).isEqualTo(ErrorCode.UNKNOWN_SUBSCRIPTION_ID);
    assertThat(ask(push.clientInstanceId()).requestedMetrics()).containsExactly("*");
  }

  @Test
  void invalidPushesGetKafkasErrors() throws IOException {
    node.submit(subscription("s", "metrics", "*"));

    assertThat(send(push("x").withClientInstanceId(Uuid.ZERO)))
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(send(push("x").withCompressionType((byte) 9)))
        .isEqualTo(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
    assertThat(send(push("x").withCompressionType((byte) 1))).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(send(push("x".repeat(1001)))).isEqualTo(ErrorCode.TELEMETRY_TOO_LARGE);
    assertThat(send(zipped("x".repeat(1001)))).isEqualTo(ErrorCode.TELEMETRY_TOO_LARGE);
    assertThat(received).isEmpty();
    assertThat(send(zipped("malformed"))).isEqualTo(ErrorCode.INVALID_RECORD);
    assertThat(send(zipped("x".repeat(1000)))).isEqualTo(ErrorCode.NONE);
  }

  private List<ApiKey> advertised() {
    var request =
        ApiVersionsRequest.DEFAULT.withClientSoftwareName("test").withClientSoftwareVersion("1");
    return caller.call(request, ApiVersionsResponse.class).apiKeys().stream()
        .map(each -> ApiKey.of(each.apiKey()))
        .toList();
  }

  private GetTelemetrySubscriptionsResponse ask(Uuid id) {
    return caller.call(
        new GetTelemetrySubscriptionsRequest(id), GetTelemetrySubscriptionsResponse.class);
  }

  /// The push of a new client instance.
  private PushTelemetryRequest push(String metrics) {
    var wanted = ask(Uuid.ZERO);
    return new PushTelemetryRequest(
        wanted.clientInstanceId(), wanted.subscriptionId(), false, (byte) 0, UTF_8.encode(metrics));
  }

  private PushTelemetryRequest zipped(String metrics) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(metrics.getBytes(UTF_8));
    }
    return push("")
        .withCompressionType((byte) Compression.GZIP.id())
        .withMetrics(ByteBuffer.wrap(bytes.toByteArray()));
  }

  private ErrorCode send(PushTelemetryRequest push) {
    return ErrorCode.of(caller.call(push, PushTelemetryResponse.class).errorCode());
  }
}
