package barnabas.sql.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.sql.syntax.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "max.poll.records",
        "processing.guarantee",
        "commit.interval.ms",
        "cache.max.bytes.buffering",
        "statestore.cache.max.bytes",
        "ksql.streams.num.stream.threads",
        "num.standby.replicas",
        "max.task.idle.ms",
        "ksql.internal.topic.replicas",
        "ksql.query.retry.backoff.max.ms",
        "producer.linger.ms",
        "ksql.streams.producer.compression.type",
        "ksql.streams.replication.factor",
        "ksql.streams.main.consumer.fetch.max.bytes",
        "ksql.query.pull.table.scan.enabled"
      })
  void aKeyThatOnlyTunesIsTaken(String key) {
    assertThatCode(() -> Settings.check(key, "1")).doesNotThrowAnyException();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "consumer.isolation.level",
        "producer.partitioner.class",
        "ksql.streams.topic.retention.ms",
        "ksql.streams.default.timestamp.extractor",
        "ksql.functions.collect_list.limit"
      })
  void aKeyThatWouldChangeResultsIsRefusedByName(String key) {
    assertThatThrownBy(() -> Settings.check(key, "1")).hasMessageContaining(key);
  }

  @Test
  @SuppressWarnings("NullAway")
  void substitutionCanBeTurnedOff() {
    var session = new Session(null);
    session.variables().put("a", "1");
    assertThat(Settings.substitute("${a}", session)).isEqualTo("1");

    Settings.assign(
        session, new Statement.Assign(false, "ksql.variable.substitution.enable", "false"));

    assertThat(Settings.substitute("${a} $${a}", session)).isEqualTo("${a} $${a}");
  }
}
