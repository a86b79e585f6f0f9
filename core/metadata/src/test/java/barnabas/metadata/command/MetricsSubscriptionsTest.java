package barnabas.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.Features;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the validation of subscriptions to client metrics.
class MetricsSubscriptionsTest {
  private final CommandRunner cluster = new CommandRunner().level(Features.TELEMETRY_LEVEL);

  @ParameterizedTest
  @CsvSource({
    "interval.ms, 100, NONE",
    "interval.ms, 99, INVALID_REQUEST",
    "interval.ms, 3600001, INVALID_REQUEST",
    "interval.ms, soon, INVALID_CONFIG",
    "other, 1, INVALID_REQUEST",
    "match, client_id=[a-f]{8}-[0-9]{4}-[0-9]{4}-(ab){12}, NONE",
    "match, other=1, INVALID_CONFIG",
    "match, client_id, INVALID_CONFIG",
    "match, client_id=, INVALID_CONFIG",
    "match, client_id=(, INVALID_CONFIG",
    "match, client_id=((a{1000}){1000}){1000}, INVALID_CONFIG"
  })
  void configsAreValidatedWithKafkasCodes(String key, String value, ErrorCode error) {
    assertThat(set(cluster, key, value)).isEqualTo(error);
    assertThat(cluster.image.hasMetricsSubscriptions()).isEqualTo(error == ErrorCode.NONE);
  }

  @Test
  void oneRequestCannotExceedTheLimit() {
    var all = List.of(new AlterConfigs.Operation("metrics", AlterConfigs.ChangeKind.APPEND, "*"));
    var changes =
        IntStream.range(0, 150)
            .mapToObj(i -> new AlterConfigs.Change(ConfigResource.clientMetrics("s" + i), all));

    var answer = cluster.decide(new AlterConfigs(changes.toList(), false, false));

    assertThat(answer.resources().getLast().refusal().code()).isEqualTo(ErrorCode.POLICY_VIOLATION);
    assertThat(cluster.image.metricsSubscriptions()).hasSize(AlterConfigs.SUBSCRIPTIONS_MAX);
  }

  @Test
  void subscriptionsNeedLevelFour() {
    assertThat(set(new CommandRunner().level((short) 3), "metrics", "*"))
        .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
  }

  private static ErrorCode set(CommandRunner in, String key, String value) {
    return in.alter(ConfigResource.clientMetrics("s"), key, AlterConfigs.ChangeKind.SET, value)
        .code();
  }
}
