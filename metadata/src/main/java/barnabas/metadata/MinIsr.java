package barnabas.metadata;

import barnabas.metadata.ConfigEntry.Source;
import barnabas.metadata.ConfigEntry.Synonym;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The `min.insync.replicas` of topics. It is read from the image alone, because eligible leader
/// replicas are safe only while leader and controller agree on it (KIP-966). Brokers register their
/// static values; where brokers differ, the largest counts.
final class MinIsr {
  static final String KEY = "min.insync.replicas";
  static final String TRANSACTIONS_KEY = "transaction.state.log.min.isr";

  private MinIsr() {}

  /// The value in force for a topic; 1 if there is no such topic.
  static int of(ClusterImage image, String name) {
    Topic topic = image.topic(name);
    return topic == null
        ? 1
        : of(image, name, topic.settledReplicas(), image.configs(ConfigResource.topic(name)));
  }

  /// The value in force for a topic with these replicas and configs: never more than its replicas.
  static int of(ClusterImage image, String topic, int replicas, Map<String, String> own) {
    return Math.max(
        1, Math.min(replicas, number(synonyms(image, topic, replicas, own).getFirst())));
  }

  /// Where it is set for a topic, the place that counts first.
  static List<Synonym> synonyms(
      ClusterImage image, String topic, int replicas, Map<String, String> own) {
    List<Synonym> synonyms = new ArrayList<>(2);
    add(synonyms, set(own, KEY, Source.TOPIC));
    if (topic.equals(TopicNames.TRANSACTION_STATE)) {
      add(synonyms, largest(image, TRANSACTIONS_KEY));
    }
    add(synonyms, largest(image, KEY));
    synonyms.add(new Synonym(KEY, byDefault(replicas), Source.DEFAULT));
    return synonyms;
  }

  static String byDefault(int replicas) {
    return replicas >= 3 ? "2" : "1";
  }

  /// What the brokers say for topics without a value of their own, or 0.
  static int ofBrokers(ClusterImage image) {
    Synonym set = largest(image, KEY);
    return set == null ? 0 : number(set);
  }

  private static @Nullable Synonym largest(ClusterImage image, String key) {
    Synonym all = set(image.configs(ConfigResource.ALL_BROKERS), key, Source.ALL_BROKERS);
    Synonym largest = null;
    for (Broker broker : image.brokers().values()) {
      Synonym its = set(image.configs(ConfigResource.broker(broker.id())), key, Source.BROKER);
      if (its == null) {
        its = all != null ? all : set(broker.settings(), key, Source.FIXED);
      }
      if (its != null && (largest == null || number(its) > number(largest))) {
        largest = its;
      }
    }
    return largest;
  }

  private static @Nullable Synonym set(Map<String, String> configs, String key, Source source) {
    String value = configs.get(key);
    return value == null ? null : new Synonym(key, value.trim(), source);
  }

  private static void add(List<Synonym> synonyms, @Nullable Synonym synonym) {
    if (synonym != null) {
      synonyms.add(synonym);
    }
  }

  private static int number(Synonym synonym) {
    return Integer.parseInt(Objects.requireNonNull(synonym.value()));
  }
}
