package barnabas.host.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import barnabas.metadata.config.ConfigCatalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Settings that are unsafe to ignore stop a first start, and are a warning for a node with data.
class KafkaOnlySettingsTest {
  private static final String ZOOKEEPER = "zookeeper.connect=keeper:2181 ";

  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "broker.id=2, its id is 2",
    "broker.id=0, its id is 0",
    "broker.id=1002 offsets.topic.replication.factor=1, its id is 1002",
    "broker.id=1 offsets.topic.replication.factor=3, offsets.topic.replication.factor is 3",
    "min.insync.replicas=2, min.insync.replicas is 2",
    "advertised.listeners=PLAINTEXT://kafka2:9092, its host is kafka2",
    "broker.id=0 offsets.topic.replication.factor=1 advertised.host.name=bus-0.bus, its host is bus-0"
  })
  void aBrokerOfAZooKeeperClusterDoesNotStartAlone(String keys, String sign) throws Exception {
    assertRefused(ZOOKEEPER + keys, sign, "controller.quorum.voters=1@");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "broker.id=1",
        "broker.id=1001",
        "broker.id=0 offsets.topic.replication.factor=1",
        "advertised.listeners=PLAINTEXT://kafka-01:9092",
        "advertised.listeners=PLAINTEXT://127.0.0.2:9092",
        "create.topic.policy.class.name="
      })
  void aSingleBrokersSettingsStart(String keys) throws StartRefused {
    assertThat(settings(ZOOKEEPER + keys).membership().isAlone()).isTrue();
  }

  @Test
  void theAdvisedSettingsFormACluster() throws StartRefused {
    ServerSettings settings =
        settings(
            ZOOKEEPER
                + "broker.id=2 controller.listener.names=CONTROLLER"
                + " controller.quorum.voters=1@127.0.0.1:9093,2@127.0.0.2:9093,3@127.0.0.3:9093"
                + " listeners=NEAR://127.0.0.2:9092,CONTROLLER://:9093"
                + " listener.security.protocol.map=NEAR:PLAINTEXT");

    assertThat(settings.membership().isAlone()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create.topic.policy.class.name",
        "alter.config.policy.class.name",
        "client.quota.callback.class",
        "principal.builder.class"
      })
  void aPlugInThatRestrictsClientsIsNotIgnored(String key) throws Exception {
    assertRefused(key + "=com.example.Rules", key, "not enforced");
  }

  @Test
  void aTopicThatShouldBeCompactedIsNotLeftToItsFirstUse() throws Exception {
    assertRefused("create.topics=a:1:1,b:1:1:compact", "topics create", "cleanup.policy=compact");
  }

  private void assertRefused(String keys, String... texts) throws IOException {
    Files.createFile(folder.resolve("barnabas.identity"));

    assertThatThrownBy(() -> settings(keys))
        .isInstanceOf(StartRefused.class)
        .hasMessageContainingAll(texts);
  }

  private ServerSettings settings(String keys) throws StartRefused {
    var given =
        new TreeMap<>(
            Map.of("log.dirs", folder.toString(), "allow.insecure.public.listener", "true"));
    for (String each : keys.split(" ", -1)) {
      String[] parts = each.split("=", 2);
      given.put(parts[0], parts[1]);
    }
    return ServerSettings.checked(given, ConfigCatalogue.load());
  }
}
