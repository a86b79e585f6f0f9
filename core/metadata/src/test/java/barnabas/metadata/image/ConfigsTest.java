package barnabas.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import barnabas.metadata.CommandRunner;
import barnabas.metadata.MetadataNode;
import barnabas.metadata.command.AlterConfigs.ChangeKind;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.ConfigEntry;
import barnabas.metadata.config.ConfigEntry.Source;
import barnabas.metadata.config.ConfigEntry.Synonym;
import barnabas.metadata.config.ConfigKey;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.ConfigReview;
import barnabas.metadata.config.ConfigType;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.schema.Event;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the catalogue against kafka-clients' list of topic keys, value validation against the
/// observed behaviour of Apache Kafka 4.4.0, and the precedence of config sources.
class ConfigsTest {
  private static final ConfigCatalogue CATALOGUE = MetadataNode.CATALOGUE;
  private final CommandRunner rulings =
      new CommandRunner(
              1, new TreeMap<>(Map.of("log.retention.hours", "2", "message.max.bytes", "99")))
          .brokers(2);

  @Test
  void everyTopicKeyOfKafkaIsInTheCatalogue() throws IllegalAccessException {
    List<String> names = new ArrayList<>();
    for (Field field : TopicConfig.class.getFields()) {
      if (field.getName().endsWith("_CONFIG") && !field.isAnnotationPresent(Deprecated.class)) {
        names.add((String) field.get(null));
      }
    }

    assertThat(names).hasSizeGreaterThan(30);
    assertThat(CATALOGUE.topicKeys().keySet()).containsAll(names);
  }

  @ParameterizedTest
  @CsvSource({"'', ''", "'', 1", "1 day, ''", "-7, 1"})
  void aStoredValueThatItsKeyRefusesCountsAsNotSet(String value, String broker) {
    Configs configs = rulings.configs;
    ClusterImage clean = rulings.image;
    var resource = new ConfigResource(ConfigResource.Kind.BROKER, broker);
    List<Event> events =
        CATALOGUE.brokerKeys().stream()
            .filter(key -> key.scope() == ConfigKey.Scope.FIXED || key.fault(value) != null)
            .<Event>map(key -> ImageEvents.config(resource, key.name(), value))
            .toList();

    ClusterImage stored = clean.with(events);

    assertThat(stored.configs(resource))
        .containsKeys("remote.log.delete.delay.ms", "log.retention.hold.max.ms");
    assertThat(configs.inForce(stored)).isEqualTo(configs.inForce(clean));
    assertThat(configs.describeAllBrokers(stored)).isEmpty();
    for (String name : stored.configs(resource).keySet()) {
      assertThat(configs.find(stored, name)).as(name).isEqualTo(configs.find(clean, name));
    }
    for (String name : CATALOGUE.topicKeys().keySet()) {
      assertThat(configs.topic(stored, Map.of(), name))
          .as(name)
          .isEqualTo(configs.topic(clean, Map.of(), name));
    }
  }

  @Test
  void everyLineOfTheTableIsWholeAndEveryDefaultIsLegal() {
    List<ConfigKey> keys = new ArrayList<>(CATALOGUE.brokerKeys());
    keys.addAll(CATALOGUE.topicKeys().values());
    for (ConfigKey key : keys) {
      String value = key.defaultValue();
      assertThat(value == null ? null : key.fault(value)).as(key.name()).isNull();
      for (ConfigKey.Fallback fallback : key.fallbacks()) {
        ConfigKey broker = CATALOGUE.broker(fallback.name());
        assertThat(broker).as(fallback.name()).isNotNull();
        String inherited = fallback.convert(broker.defaultValue());
        assertThat(inherited == null ? value : inherited).as(key.name()).isEqualTo(value);
      }
      if (key.kind() == ConfigResource.Kind.TOPIC) {
        assertThat(key.documentation()).as(key.name()).isNotBlank();
        assertThat(key.defaultValue()).as(key.name()).isNotNull();
      }
    }
    assertThat(keys).hasSizeGreaterThan(400);
  }

  @ParameterizedTest
  @CsvSource({
    "retention.ms, -1, true",
    "retention.ms, -2, false",
    "retention.ms, ' 5 ', true",
    "retention.ms, abc, false",
    "retention.ms, '', false",
    "retention.ms, 9223372036854775808, false",
    "retention.bytes, -7, true",
    "segment.bytes, 1048575, false",
    "segment.bytes, 1048576, true",
    "segment.bytes, 2147483648, false",
    "min.insync.replicas, 0, false",
    "cleanup.policy, '', true",
    "cleanup.policy, 'compact, delete', true",
    "cleanup.policy, 'compact,compact', true",
    "cleanup.policy, nope, false",
    "cleanup.policy, 'delete,', false",
    "compression.type, gzip, true",
    "compression.type, GZIP, false",
    "compression.gzip.level, 0, false",
    "compression.gzip.level, -1, true",
    "compression.gzip.level, 9, true",
    "compression.gzip.level, 10, false",
    "preallocate, TRUE, true",
    "preallocate, maybe, false",
    "min.cleanable.dirty.ratio, 1.0, true",
    "min.cleanable.dirty.ratio, 1.1, false",
    "min.cleanable.dirty.ratio, NaN, false",
    "leader.replication.throttled.replicas, *, true",
    "leader.replication.throttled.replicas, '0:1,1:1', true",
    "leader.replication.throttled.replicas, x, false",
    "message.timestamp.type, logappendtime, false"
  })
  void valuesAreTakenAndRefusedAsByKafka(String name, String value, boolean legal) {
    assertThat(CATALOGUE.topic(name).fault(value) == null).isEqualTo(legal);
  }

  /// 0 is no way to say 'no limit': a broker that keeps records for no time deletes them all.
  @ParameterizedTest
  @CsvSource({
    "log.retention.ms, 0, false",
    "log.retention.ms, 1, true",
    "log.retention.ms, -1, true",
    "log.retention.ms, -5, true",
    "log.retention.minutes, 0, false",
    "log.retention.hours, 0, false",
    "log.retention.hours, 168, true",
    "log.roll.ms, 0, false",
    "log.roll.ms, -1, false",
    "log.roll.ms, 1, true",
    "log.roll.jitter.ms, -1, false",
    "log.roll.jitter.ms, 0, true"
  })
  void defaultsOfABrokerAreTakenAndRefusedAsByKafka(String name, String value, boolean legal) {
    assertThat(Objects.requireNonNull(CATALOGUE.broker(name)).fault(value) == null)
        .isEqualTo(legal);
  }

  @Test
  void aFaultIsOneLineThatNamesTheKeyAndHidesSecrets() {
    assertThat(CATALOGUE.topic("retention.ms").fault("-2"))
        .isEqualTo("Invalid value -2 for configuration retention.ms: it must be at least -1.");
    ConfigKey secret =
        new ConfigKey(
            ConfigResource.Kind.BROKER,
            "pass",
            ConfigType.PASSWORD,
            null,
            "{a}",
            List.of(),
            ConfigKey.Scope.FIXED,
            ConfigKey.SupportLevel.KNOWN,
            "");
    assertThat(secret.fault("hunter2")).doesNotContain("hunter2");
  }

  private String topic(String key) {
    Map<String, String> own = rulings.image.configs(ConfigResource.topic("t"));
    return rulings.configs.topic(rulings.image, own, key);
  }

  private ConfigEntry shown(String key) {
    Map<String, String> own = rulings.image.configs(ConfigResource.topic("t"));
    return rulings.configs.describeTopic(rulings.image, "t", 1, own).stream()
        .filter(entry -> entry.key().name().equals(key))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void whatIsSetNearestCounts() {
    rulings.created("t", 1, 1);
    assertThat(topic("retention.ms")).isEqualTo("7200000");
    assertThat(shown("retention.ms").source()).isEqualTo(Source.FIXED);
    assertThat(topic("max.message.bytes")).isEqualTo("99");
    assertThat(topic("segment.ms")).isEqualTo("604800000");
    assertThat(shown("segment.ms").source()).isEqualTo(Source.DEFAULT);

    rulings.alter(ConfigResource.ALL_BROKERS, "log.retention.ms", ChangeKind.SET, "3");
    assertThat(topic("retention.ms")).isEqualTo("3");
    rulings.alter(ConfigResource.broker(2), "log.retention.ms", ChangeKind.SET, "20");
    assertThat(topic("retention.ms")).isEqualTo("3");
    rulings.alter(ConfigResource.broker(1), "log.retention.ms", ChangeKind.SET, "2");
    assertThat(topic("retention.ms")).isEqualTo("2");
    rulings.alter(ConfigResource.topic("t"), "retention.ms", ChangeKind.SET, "1");
    assertThat(topic("retention.ms")).isEqualTo("1");

    ConfigEntry entry = shown("retention.ms");
    assertThat(entry.value()).isEqualTo("1");
    assertThat(entry.source()).isEqualTo(Source.TOPIC);
    assertThat(entry.synonyms())
        .containsExactly(
            new Synonym("retention.ms", "1", Source.TOPIC),
            new Synonym("log.retention.ms", "2", Source.BROKER),
            new Synonym("log.retention.ms", "3", Source.ALL_BROKERS),
            new Synonym("log.retention.hours", "2", Source.FIXED),
            new Synonym("log.retention.hours", "168", Source.DEFAULT));
  }

  @Test
  void aMoreExactKeyCountsBeforeACoarserOne() {
    CommandRunner both =
        new CommandRunner(
                1, new TreeMap<>(Map.of("log.retention.hours", "2", "log.retention.minutes", "5")))
            .brokers(1);

    assertThat(both.configs.topic(both.image, Map.of(), "retention.ms")).isEqualTo("300000");
  }

  @Test
  void retentionForEverStaysForEverInEveryUnit() {
    CommandRunner ever =
        new CommandRunner(1, new TreeMap<>(Map.of("log.retention.hours", "-1"))).brokers(1);

    assertThat(ever.configs.topic(ever.image, Map.of(), "retention.ms")).isEqualTo("-1");
  }

  @Test
  void ourOwnDefaultsAreSyncedRecordsAndAShortRebalanceDelay() {
    TopicSettings settings = TopicSettings.of(rulings.configs, rulings.image, "t");

    assertThat(settings.synced()).isTrue();
    assertThat(settings.segmentBytes()).isEqualTo(1 << 30);
    assertThat(settings.deleted()).isTrue();
    assertThat(settings.compacted()).isFalse();
    assertThat(rulings.configs.brokerNumber(rulings.image, "group.initial.rebalance.delay.ms"))
        .isLessThanOrEqualTo(300);
  }

  @Test
  void aBrokerShowsItsKeysAndHidesItsSecrets() {
    CommandRunner secret =
        new CommandRunner(
                1, new TreeMap<>(Map.of("ssl.keystore.password", "hunter2", "node.id", "1")))
            .brokers(1);

    List<ConfigEntry> entries = secret.configs.describeBroker(secret.image, 1);

    assertThat(entries.toString()).doesNotContain("hunter2");
    assertThat(entries).hasSizeGreaterThan(300);
    assertThat(entries)
        .filteredOn(entry -> entry.key().name().equals("node.id"))
        .singleElement()
        .satisfies(
            entry -> {
              assertThat(entry.value()).isEqualTo("1");
              assertThat(entry.source()).isEqualTo(Source.FIXED);
              assertThat(entry.readOnly()).isTrue();
            });
  }

  @Test
  void theDefaultsOfAllBrokersShowOnlyWhatIsSetThere() {
    rulings.alter(ConfigResource.ALL_BROKERS, "log.retention.ms", ChangeKind.SET, "3");

    assertThat(rulings.configs.describeAllBrokers(rulings.image))
        .singleElement()
        .satisfies(entry -> assertThat(entry.source()).isEqualTo(Source.ALL_BROKERS));
  }

  @Test
  void aConfigurationIsReviewedBeforeItCounts() {
    ConfigReview review =
        ConfigReview.of(
            CATALOGUE,
            new TreeMap<>(
                Map.of(
                    "process.roles", "broker,controller",
                    "controller.quorum.voters", "1@localhost:9093",
                    "num.partitions", "0",
                    "log.cleaner.threads", "2",
                    "retention.ms", "5",
                    "log.retention.hour", "3",
                    "entirely.unheard.of", "x",
                    "message.max.bytes", "1000")));

    assertThat(review.faults().values())
        .containsExactly(
            "Invalid value 0 for configuration num.partitions: it must be at least 1.");
    assertThat(review.warnings().values())
        .containsExactly(
            "unknown key entirely.unheard.of",
            "log.cleaner.threads is an Apache Kafka key that has no effect here yet",
            "unknown key log.retention.hour; did you mean log.retention.hours?",
            "retention.ms is a topic config; the broker config is log.retention.ms");
  }

  @Test
  void aKeyThatIsNearlyRightIsNamedAsItShouldBe() {
    Map<String, String> meant = new TreeMap<>();
    meant.put("num.partitons", "num.partitions");
    meant.put("numPartitions", "num.partitions");
    meant.put("LOG_RETENTION_HOURS", "log.retention.hours");
    meant.put("auto.create.topics", "auto.create.topics.enable");

    for (Map.Entry<String, String> each : meant.entrySet()) {
      String key = each.getKey();
      assertThat(ConfigReview.of(CATALOGUE, new TreeMap<>(Map.of(key, "1"))).unknown())
          .containsEntry(key, "unknown key " + key + "; did you mean " + each.getValue() + "?");
    }
  }

  @Test
  void keysThatDoSomethingOrOnceDidAreToldApart() {
    ConfigReview review =
        ConfigReview.of(
            CATALOGUE,
            new TreeMap<>(
                Map.of(
                    "log.initial.task.delay.ms", "5",
                    "metrics.listener", "9404",
                    "create.topics", "a:1:1",
                    "port", "24005",
                    "inter.broker.protocol.version", "3.0",
                    "super.users", "User:a",
                    "zookeeper.connect", "z:2181")));

    assertThat(review.unknown()).isEmpty();
    assertThat(review.warnings().values())
        .containsExactly(
            "create.topics does nothing: run 'barnabas topics create' after the start",
            "inter.broker.protocol.version is a key of older Apache Kafka versions and has no"
                + " effect",
            "zookeeper.connect does nothing: there is no ZooKeeper");
  }

  @Test
  void whatIsSetAndDoesNothingYetIsWarnedOf() {
    rulings.created("t", 1, 1, "cleanup.policy", "compact,delete", "preallocate", "true");
    rulings.created(InternalTopic.CONSUMER_OFFSETS.topicName(), 1, 1, "cleanup.policy", "compact");
    rulings.created("plain", 1, 1, "retention.ms", "5");

    List<String> warnings = ConfigWarnings.of(CATALOGUE, rulings.image);

    assertThat(warnings).containsExactly("topic t: preallocate is stored but does nothing yet");
    assertThat(ConfigWarnings.of(CATALOGUE, rulings.last)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"60000, 86400000", "1000, 1000"})
  void kafkasDefaultDelayOfDeletionsDoesNotShortenThatOfRemoteObjects(String given, long delayMs) {
    var runner = new CommandRunner(1, new TreeMap<>());
    var own = Map.of("file.delete.delay.ms", given);

    assertThat(new TierConfigs(runner.configs, runner.image, own).deleteDelayMs())
        .isEqualTo(delayMs);
  }
}
