package barnabas.application;

import barnabas.client.ClientSettings;
import barnabas.client.Connector;
import barnabas.client.ConsumerSettings;
import barnabas.client.MemoryLimit;
import barnabas.client.ProducerSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// The way to a cluster, Barnabas or any other that speaks the Kafka protocol: makes clients, all
/// on one thread. Any thread may call it.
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

  /// A cluster by the address of one of its brokers, `host:port`, or several with commas between.
  /// No connection is made before something is asked of it.
  ///
  /// @throws IllegalArgumentException if that is no address
  public static Cluster at(String bootstrapServers) {
    return of(Map.of("bootstrap.servers", bootstrapServers));
  }

  /// A cluster by settings that all its clients share, `bootstrap.servers` among them.
  ///
  /// @throws IllegalArgumentException that names the setting and what is wrong
  public static Cluster of(Map<String, String> settings) {
    return new Cluster(Map.copyOf(settings));
  }

  /// A producer with Kafka's defaults: idempotent, `acks=all`.
  public Producer producer() {
    return producer(Map.of());
  }

  /// @param settings such as `compression.type` or `linger.ms`
  /// @throws IllegalArgumentException that names the setting and what is wrong
  public Producer producer(Map<String, String> settings) {
    return new Producer(
        thread,
        connector(settings),
        settings(settings, ProducerSettings::of, ProducerSettings::unknownKeys));
  }

  /// @param settings such as `group.id`, `auto.offset.reset` or `max.poll.records`
  /// @throws IllegalArgumentException that names the setting and what is wrong
  public Consumer consumer(Map<String, String> settings) {
    return consumer(settings, MemoryLimit.NONE);
  }

  /// A consumer that shares a memory limit with others. The limit covers records until they are
  /// polled, compressed ones only with `skip.records.above.bytes`.
  public Consumer consumer(Map<String, String> settings, MemoryLimit limit) {
    Map<String, String> own = new TreeMap<>(settings);
    PollSettings polls = PollSettings.taken(own);
    ConsumerSettings parsed = settings(own, ConsumerSettings::of, ConsumerSettings::unknownKeys);
    return new Consumer(thread, connector(own), parsed, polls, limit);
  }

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
      throw new IllegalArgumentException("there is no setting " + String.join(", ", strange));
    }
    return parse.apply(all);
  }

  private Map<String, String> withCommon(Map<String, String> own) {
    Map<String, String> all = new TreeMap<>(common);
    all.putAll(own);
    return all;
  }

  /// Ends the thread. Close the clients first: what they have not sent or committed is given up.
  @Override
  public void close() {
    thread.close();
  }
}
