package barnabas.client;

import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.MetadataRequest;
import barnabas.wire.MetadataResponse;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Uuid;
import barnabas.world.Disconnect;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One client's cluster metadata and its connections to the brokers. Owned by the client's loop.
///
/// The metadata is refreshed when it gets old, when an unknown topic is needed, and when it turns
/// out to be stale. At most one Metadata request is in flight, with a backoff after unsuccessful
/// ones.
public final class Cluster {

  /// Among this many brokers, at least one should be in contact with the controller.
  private static final int ASKED_BROKERS_MAX = 4;

  private final Loop loop;
  private final Connector connector;
  private final ClientSettings settings;
  private final TreeMap<Integer, BrokerLink> links = new TreeMap<>();
  private final TreeMap<Integer, List<BrokerLink>> furtherLinks = new TreeMap<>();
  private final List<BrokerLink> bootstrap = new ArrayList<>();
  private final SortedSet<String> wanted = new TreeSet<>();
  private final List<Runnable> listeners = new ArrayList<>();
  private final List<Runnable> refreshWaiters = new ArrayList<>();
  private Topology topology = Topology.NOTHING;
  private boolean createTopics;
  private boolean staysAtBootstrap;
  private boolean allTopics;
  private boolean asking;
  private boolean askAgain;
  private boolean closed;
  private @Nullable String trouble;
  private @Nullable Denial denial;
  private BiConsumer<ErrorCode, String> denialListener = (_, _) -> {};
  private int failures;
  private int turn;
  private int widened;
  private Loop.Timer timer = Loop.Timer.NONE;

  /// Without TLS and SASL.
  public Cluster(Loop loop, Network network, ClientSettings settings) {
    this(loop, Connector.plain(network), settings);
  }

  Cluster(Loop loop, Connector connector, ClientSettings settings) {
    connector.require(settings.protocol());
    this.loop = loop;
    this.connector = connector;
    this.settings = settings;
    for (Network.Address address : settings.bootstrap()) {
      bootstrap.add(new BrokerLink(loop, connector, settings, Reachability.UNKNOWN, address));
    }
  }

  Loop loop() {
    return loop;
  }

  ClientSettings settings() {
    return settings;
  }

  /// A call with `request.timeout.ms`.
  <R extends ResponseMessage> Call<R> call(RequestMessage request, Class<R> answer) {
    return Call.of(request, answer, settings.requestTimeoutMs());
  }

  /// Allows metadata requests to auto-create topics, if the brokers permit it.
  public void createTopics() {
    createTopics = true;
  }

  /// Sends the requests that any broker may answer to the first bootstrap address only. It is for a
  /// client within that broker's process, which should not wait for another broker that hangs.
  public void stayAtBootstrap() {
    staysAtBootstrap = true;
  }

  /// The current metadata.
  public Topology topology() {
    return topology;
  }

  /// The reason why a required broker is not responding, or null if all are.
  public @Nullable String trouble() {
    if (trouble != null) {
      return trouble;
    }
    for (BrokerLink link : links.values()) {
      String message = link.trouble();
      if (message != null) {
        return message;
      }
    }
    return null;
  }

  /// A message about missing metadata, followed by the reason if the last Metadata request failed.
  /// Without that reason, a broker that refuses connections would look like a missing leader.
  String withMetadataFailure(String message) {
    return trouble == null ? message : message + ": " + trouble;
  }

  /// Whether a broker responded at a bootstrap address, but none was ever reached at its advertised
  /// address. Waiting rarely helps then.
  public boolean misled() {
    return !links.isEmpty() && links.values().stream().allMatch(BrokerLink::neverReached);
  }

  /// The kind of the latest failure at the first bootstrap address; `OTHER` if there was none.
  public Disconnect.Kind bootstrapFailure() {
    return bootstrap.getFirst().lastFailure();
  }

  /// Calls `listener` after each metadata update.
  public void onUpdate(Runnable listener) {
    listeners.add(listener);
  }

  /// Calls `listener` whenever a metadata request fails with a [Denial].
  void onDenial(BiConsumer<ErrorCode, String> listener) {
    denialListener = listener;
  }

  /// The [Denial] of the last metadata request, or null.
  @Nullable Denial denial() {
    return denial;
  }

  /// Includes a topic in metadata requests from now on.
  public void want(String topic) {
    if (wanted.add(topic) && !(allTopics && topology.topic(topic) != null)) {
      refresh();
    }
  }

  /// Includes all topics in metadata requests from now on.
  public void wantAll() {
    if (!allTopics) {
      allTopics = true;
      refresh();
    }
  }

  /// Requests a metadata update, subject to the backoff.
  public void refresh() {
    if (asking) {
      askAgain = true;
    } else if (failures == 0 && !closed) {
      ask();
    }
  }

  /// The same after a backoff, for a partition that the newest metadata lacks.
  void refreshLater() {
    if (!asking && failures == 0) {
      askIn(settings.retryBackoffMs(++failures));
    }
  }

  /// Runs an action when the pending metadata request is answered, and at the latest after one
  /// retry backoff. It runs at once if none is pending.
  void afterRefresh(Runnable action) {
    if (!asking) {
      action.run();
      return;
    }
    refreshWaiters.add(action);
    loop.after(
        settings.retryBackoffMs(1),
        () -> {
          if (refreshWaiters.remove(action)) {
            action.run();
          }
        });
  }

  /// The finalized level of a feature, from the broker with the latest features epoch; 0 if unknown
  /// (KIP-584).
  int finalizedLevel(String feature) {
    ApiVersionsResponse newest = ApiVersionsResponse.DEFAULT;
    for (BrokerLink link : links.values()) {
      if (link.apiVersions().finalizedFeaturesEpoch() > newest.finalizedFeaturesEpoch()) {
        newest = link.apiVersions();
      }
    }
    for (ApiVersionsResponse.FinalizedFeatureKey one : newest.finalizedFeatures()) {
      if (one.name().equals(feature)) {
        return one.maxVersionLevel();
      }
    }
    return 0;
  }

  /// Sends a request to a broker.
  <R extends ResponseMessage> void send(int brokerId, Call<R> call, Reply<R> reply) {
    overLink(brokerId, reply, link -> link.send(call, reply));
  }

  /// The same over one of several connections to the broker.
  ///
  /// @param connection 0 for the usual one
  <R extends ResponseMessage> void send(
      int brokerId, int connection, Call<R> call, Reply<R> reply) {
    if (connection == 0 || closed || !(links.get(brokerId) instanceof BrokerLink usual)) {
      send(brokerId, call, reply);
      return;
    }
    List<BrokerLink> further = furtherLinks.computeIfAbsent(brokerId, _ -> new ArrayList<>());
    while (further.size() < connection) {
      further.add(new BrokerLink(loop, connector, settings, brokerId, usual.address()));
    }
    further.get(connection - 1).send(call, reply);
  }

  /// Sends a request that is not answered to a broker.
  <R extends ResponseMessage> void sendUnanswered(
      int brokerId, Call<R> call, Runnable sent, Reply<R> reply) {
    overLink(brokerId, reply, link -> link.sendUnanswered(call, sent, reply));
  }

  /// Whether a broker's highest version of `api` is known to be below `version`.
  boolean predates(int brokerId, ApiKey api, int version) {
    BrokerLink link = links.get(brokerId);
    return link != null && link.predates(api, version);
  }

  /// Whether a request to a broker would be sent at once.
  boolean isConnected(int brokerId) {
    BrokerLink link = links.get(brokerId);
    return link != null && link.ready();
  }

  private void overLink(int brokerId, Reply<?> reply, Consumer<BrokerLink> send) {
    BrokerLink link = links.get(brokerId);
    if (link == null) {
      refresh();
      reply.failed(
          ErrorCode.BROKER_NOT_AVAILABLE,
          withMetadataFailure("broker " + brokerId + " is not known"));
    } else {
      send.accept(link);
    }
  }

  /// Sends a request to whichever broker is likeliest to answer.
  <R extends ResponseMessage> void sendAny(Call<R> call, Reply<R> reply) {
    likeliest().send(call, reply);
  }

  /// The attempts of a request that any broker may answer. Each repetition brings in another
  /// broker.
  <R extends ResponseMessage> Consumer<Reply<R>> attempts(Call<R> call) {
    boolean[] repeated = {false};
    return reply -> {
      if (repeated[0]) {
        widen();
      }
      repeated[0] = true;
      sendAny(call, reply);
    };
  }

  /// Connects to one more broker, which then gets its share of [#sendAny]. A broker that is
  /// partitioned from its cluster would return stale metadata forever.
  void widen() {
    List<BrokerLink> known =
        topology.brokers().isEmpty()
            ? bootstrap
            : topology.brokers().keySet().stream().map(links::get).toList();
    List<BrokerLink> unused = known.stream().filter(link -> !link.ready()).toList();
    if (known.size() > 1 && !unused.isEmpty() && known.size() - unused.size() < ASKED_BROKERS_MAX) {
      unused.get(Math.floorMod(widened++, unused.size())).open();
    }
  }

  /// Learns of a broker from elsewhere, such as from FindCoordinator.
  void meet(int brokerId, Network.Address address) {
    BrokerLink known = links.get(brokerId);
    if (known == null || !known.address().equals(address)) {
      links.put(brokerId, new BrokerLink(loop, connector, settings, brokerId, address));
      if (known != null) {
        String reason = "broker " + brokerId + " has moved to " + address;
        List<BrokerLink> further = furtherLinks.remove(brokerId);
        known.close(reason);
        if (further != null) {
          further.forEach(link -> link.close(reason));
        }
      }
    }
  }

  /// Closes all connections; pending requests fail.
  public void close() {
    closed = true;
    timer.cancel();
    List<BrokerLink> all = new ArrayList<>(links.values());
    furtherLinks.values().forEach(all::addAll);
    all.addAll(bootstrap);
    for (BrokerLink link : all) {
      link.close("the client is closed");
    }
  }

  private void ask() {
    timer.cancel();
    asking = true;
    askAgain = false;
    sendAny(
        question(allTopics ? null : wanted, createTopics),
        Reply.of(this::learn, this::learnedNothing));
  }

  /// A Metadata request for some topics, or for all if null.
  Call<MetadataResponse> question(@Nullable Collection<String> names, boolean create) {
    List<MetadataRequest.MetadataRequestTopic> topics = new ArrayList<>();
    for (String name : names == null ? List.<String>of() : names) {
      topics.add(
          MetadataRequest.MetadataRequestTopic.DEFAULT.withName(name).withTopicId(Uuid.ZERO));
    }
    MetadataRequest request =
        MetadataRequest.DEFAULT
            .withTopics(names == null ? null : topics)
            .withAllowAutoTopicCreation(create);
    return Call.of(request, MetadataResponse.class, settings.requestTimeoutMs()).from(1);
  }

  private void learn(MetadataResponse response) {
    if (closed) {
      return;
    }
    asking = false;
    trouble = null;
    denial = null;
    Topology before = topology;
    topology = topology.updated(response);
    topology.brokers().forEach((id, broker) -> meet(id, broker.address()));
    if (topology.equals(before)) {
      widen();
    }
    boolean fruitless = topology.incomplete() || topology.brokers().isEmpty();
    failures = fruitless ? failures + 1 : 0;
    if (askAgain && !fruitless) {
      ask();
    } else {
      askIn(fruitless ? settings.retryBackoffMs(failures) : settings.metadataMaxAgeMs());
    }
    List.copyOf(listeners).forEach(Runnable::run);
    while (!asking && !refreshWaiters.isEmpty()) {
      refreshWaiters.removeFirst().run();
    }
  }

  private void learnedNothing(ErrorCode code, String why) {
    asking = false;
    trouble = why;
    failures++;
    askIn(settings.retryBackoffMs(failures));
    denial = Denial.is(code) ? new Denial(code, why) : null;
    if (denial != null) {
      denialListener.accept(code, why);
    }
  }

  private void askIn(long delayMs) {
    timer.cancel();
    if (!closed) {
      timer = loop.after(delayMs, this::ask);
    }
  }

  /// A ready link if there is one, else one that has not just failed, else any; in turn.
  BrokerLink likeliest() {
    if (staysAtBootstrap) {
      return bootstrap.getFirst();
    }
    List<BrokerLink> candidates = new ArrayList<>(links.values());
    candidates.addAll(bootstrap);
    candidates.removeIf(this::leadsToFailingBroker);
    turn = (turn + 1) % candidates.size();
    BrokerLink best = candidates.get(turn);
    for (int i = 0; i < candidates.size() && !best.ready(); i++) {
      BrokerLink link = candidates.get((turn + i) % candidates.size());
      if (link.ready() || best.failing() && !link.failing()) {
        best = link;
      }
    }
    return best;
  }

  /// An idle connection to a machine that has lost its power still looks ready.
  private boolean leadsToFailingBroker(BrokerLink link) {
    return links.size() > 1
        && bootstrap.contains(link)
        && links.values().stream()
            .anyMatch(other -> other.failing() && other.address().equals(link.address()));
  }
}
