package barnabas.application;

import barnabas.client.ClientSettings;
import barnabas.client.Connector;
import barnabas.client.ConsumerSettings;
import barnabas.client.MemoryLimit;
import barnabas.client.ProducerSettings;
import barnabas.client.ShareConsumerSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The entry point to a cluster, Barnabas or any other that speaks the Kafka protocol. It creates
/// clients, which all share one thread. Thread-safe.
public final class Cluster implements AutoCloseable {

  private final Map<String, String> common;
  private final ClientThread thread = new ClientThread();
  private final Connector connector;

  private Cluster(Map<String, String> common) {
    this.common = common;
    try {
      this.connector = thread.connector(common);
    } catch (IllegalArgumentException wrong) {
      thread.close();
      throw wrong;
    }
  }

  /// A cluster with these bootstrap servers: one or more `host:port`, separated by commas. It
  /// connects on first use.
  ///
  /// @throws IllegalArgumentException if an address is invalid
  public static Cluster at(String bootstrapServers) {
    return of(Map.of("bootstrap.servers", bootstrapServers));
  }

  /// A cluster with settings that all its clients share, including `bootstrap.servers`.
  ///
  /// @throws IllegalArgumentException naming the invalid setting and the problem
  public static Cluster of(Map<String, String> settings) {
    return new Cluster(Map.copyOf(settings));
  }

  /// A producer with Kafka's defaults: idempotent, `acks=all`.
  public Producer producer() {
    return producer(Map.of());
  }

  /// Creates a producer.
  ///
  /// @param settings such as `compression.type` or `linger.ms`
  /// @throws IllegalArgumentException naming the invalid setting and the problem
  public Producer producer(Map<String, String> settings) {
    return new Producer(
        thread,
        connector(settings),
        settings(settings, ProducerSettings::of, ProducerSettings::unknownKeys));
  }

  /// Creates a consumer. Unlike Kafka's, by default it reads only committed records, and a group
  /// without offsets begins at the earliest record.
  ///
  /// @param settings such as `group.id`, `auto.offset.reset` or `max.poll.records`
  /// @throws IllegalArgumentException naming the invalid setting and the problem
  public Consumer consumer(Map<String, String> settings) {
    return consumer(settings, MemoryLimit.NONE);
  }

  /// A consumer that shares a memory limit with others. The limit covers records until they are
  /// polled, compressed ones only with `skip.records.above.bytes`.
  public Consumer consumer(Map<String, String> settings, MemoryLimit limit) {
    Map<String, String> own = new TreeMap<>(settings);
    PollSettings polls = PollSettings.taken(own);
    own.putIfAbsent("isolation.level", common.getOrDefault("isolation.level", "read_committed"));
    if (withCommon(own).containsKey("group.id")) {
      own.putIfAbsent("auto.offset.reset", common.getOrDefault("auto.offset.reset", "earliest"));
    }
    ConsumerSettings parsed = settings(own, ConsumerSettings::of, ConsumerSettings::unknownKeys);
    return new Consumer(thread, connector(own), parsed, polls, limit);
  }

  /// Creates a worker of a queue.
  ///
  /// @param settings `group.id`, and such as `max.poll.records`
  /// @throws IllegalArgumentException naming the invalid setting and the problem
  public QueueConsumer queueConsumer(Map<String, String> settings) {
    Map<String, String> own = new TreeMap<>(settings);
    boolean allowsCompacted = Boolean.parseBoolean(own.remove(QueueConsumer.ALLOW_COMPACTED));
    return new QueueConsumer(
        thread,
        connector(own),
        settings(own, ShareConsumerSettings::of, ShareConsumerSettings::unknownKeys),
        allowsCompacted);
  }

  /// Creates an admin client. Each one keeps its own connections until it or the cluster is closed,
  /// so reuse it: a new one for each request would reach the brokers' `max.connections`.
  public Admin admin() {
    return new Admin(thread, connector, settings(Map.of(), ClientSettings::of, _ -> List.of()));
  }

  /// Clients share one, with its keys and tokens, unless they have security settings of their own.
  private Connector connector(Map<String, String> own) {
    return own.keySet().stream().anyMatch(ClientSettings::concernsConnector)
        ? thread.connector(withCommon(own))
        : connector;
  }

  private <S> S settings(
      Map<String, String> own,
      Function<Map<String, String>, S> parse,
      Function<Map<String, String>, List<String>> unknown) {
    Map<String, String> all = withCommon(own);
    List<String> strange = unknown.apply(all);
    if (!strange.isEmpty()) {
      throw new IllegalArgumentException("unknown setting: " + String.join(", ", strange));
    }
    return parse.apply(all);
  }

  private Map<String, String> withCommon(Map<String, String> own) {
    Map<String, String> all = new TreeMap<>(common);
    all.putAll(own);
    return all;
  }

  /// Stops the thread. Close the clients first: unsent records and uncommitted offsets are lost.
  @Override
  public void close() {
    thread.close();
  }
}
