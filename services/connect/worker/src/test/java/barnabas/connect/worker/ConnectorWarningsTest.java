package barnabas.connect.worker;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.connect.BrokerRegistry;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The lines are those of Connect's log.
class ConnectorWarningsTest {
  private static final String UNKNOWN =
      " The metadata response from the cluster reported a recoverable issue with correlation id 7 :"
          + " {orders=UNKNOWN_TOPIC_OR_PARTITION}";

  private long nowMs;
  private final ConnectorWarnings warnings = new ConnectorWarnings(() -> nowMs);

  @Test
  void aMissingTopicCountsWhileClientsKeepAskingForIt() {
    for (; nowMs <= ConnectorWarnings.PATIENCE_MS; nowMs += 1_000) {
      warnings.onLogEvent("", "[Producer clientId=connector-producer-a-1-0]" + UNKNOWN, null);
      warnings.onLogEvent(
          "", "[Producer clientId=connector-producer-b-2, transactionalId=g-b-2]" + UNKNOWN, null);
      warnings.onLogEvent(
          "", "[Consumer clientId=connector-consumer-c-0, groupId=connect-c]" + UNKNOWN, null);
    }

    assertThat(warnings.of("a-1", 0)).endsWith("does not exist: orders");
    assertThat(warnings.of("b", 2)).endsWith("does not exist: orders");
    assertThat(warnings.of("c", 0)).endsWith("does not exist: orders");
    assertThat(warnings.of("b", 0)).isNull();
    nowMs += 10_000;
    assertThat(warnings.of("b", 2)).isNull();
  }

  @Test
  void anArrayThatWasSentAsNullsIsReported() {
    warnings.onLogEvent(
        "[s|task-0] ",
        "Unexpected value for JDBC type 4 and column c-element int4(10, 0) DEFAULT VALUE NULL: class=Integer[]",
        null);

    nowMs += ConnectorWarnings.PATIENCE_MS;

    assertThat(warnings.of("s", 0)).contains("the column c ", "column.exclude.list");
  }

  @Test
  void aTopicThatIsBeingCreatedIsNoTrouble() {
    warnings.onLogEvent("", "[Producer clientId=connector-producer-a-0]" + UNKNOWN, null);

    for (; nowMs < 10_000; nowMs += 500) {
      assertThat(warnings.of("a", 0)).isNull();
    }
  }

  @Test
  void aConnectorThatCantMakeTasksSaysWhy() {
    warnings.onLogEvent(
        "",
        "[Worker] Failed to reconfigure connector's tasks (a), retrying after backoff.",
        new RuntimeException("no tables"));
    nowMs += ConnectorWarnings.PATIENCE_MS;

    assertThat(warnings.of("a", -1)).isEqualTo("it can't create its tasks: no tables");
    warnings.over("a", -1, ConnectorWarnings.Kind.NO_TASKS);
    assertThat(warnings.of("a", -1)).isNull();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"[a|task-1] ", "kafka-producer-network-thread | connector-dlq-producer-a-1"})
  void aLostRecordIsKnownUntilItsConnectorIsRemoved(String context) {
    warnings.onLogEvent(
        context,
        "Could not produce message to dead letter queue. topic=dead-letters.a",
        new RuntimeException("too large"));
    nowMs += 600_000;

    assertThat(warnings.of("a", 1)).endsWith("without a dead letter: too large");
    warnings.keepOnly(List.of("b"));
    assertThat(warnings.of("a", 1)).isNull();
  }

  @Test
  void aConverterThatWaitsForTheRegistrySaysWhy() {
    warnings.onLogEvent("[a|task-0] ", BrokerRegistry.UNAVAILABLE, new IOException("refused"));
    nowMs += ConnectorWarnings.PATIENCE_MS;

    assertThat(warnings.of("a", 0)).isEqualTo("it is waiting for the schema registry: refused");
  }
}
