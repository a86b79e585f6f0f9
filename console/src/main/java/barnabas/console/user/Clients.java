package barnabas.console.user;

import static java.util.Objects.requireNonNull;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.RecordSender;
import barnabas.admin.connection.RecordSender.Sent;
import barnabas.admin.connection.ToolLoop;
import barnabas.admin.connection.TransactionSender;
import barnabas.application.ClientThread;
import barnabas.auth.UserIdentity;
import barnabas.broker.Impersonation;
import barnabas.broker.Node;
import barnabas.broker.session.ImpersonatedUser;
import barnabas.client.ClientSettings;
import barnabas.client.Cluster;
import barnabas.client.Connector;
import barnabas.client.ProducerRecord;
import barnabas.client.ProducerSettings;
import barnabas.host.http.HttpUser;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.world.Outcome;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Kafka clients of all users, on one thread. Thread-safe.
public final class Clients implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Clients.class);
  private static final Duration IDLE_TIME_MAX = Duration.ofMinutes(2);
  private static final int USERS_MAX = 256;
  private static final long NODE_TIMEOUT_MS = 10_000;
  private static final Map<String, String> SETTINGS =
      Map.of(
          "bootstrap.servers", Impersonation.OWN_BROKER.toString(),
          "client.id", "barnabas-console",
          "default.api.timeout.ms", "15000",
          "request.timeout.ms", "10000");
  private static final Map<String, String> PRODUCER_SETTINGS =
      Map.of(
          "allow.auto.create.topics", "false",
          "linger.ms", "0",
          "max.block.ms", "10000",
          "delivery.timeout.ms", "20000",
          "max.request.size", Integer.toString(8 << 20));

  private final ClientThread thread = new ClientThread();

  /// Fails when the thread ends.
  private final CompletableFuture<?> alive = thread.ask(_ -> {});

  private final Impersonation impersonation;
  private final Cache<Key, BlockingAdmin> admins =
      Caffeine.newBuilder()
          .expireAfterAccess(IDLE_TIME_MAX)
          .maximumSize(USERS_MAX)
          .scheduler(Scheduler.systemScheduler())
          .executor(Thread::startVirtualThread)
          .<Key, BlockingAdmin>evictionListener((_, admin, _) -> requireNonNull(admin).close())
          .build();

  private volatile boolean closing;

  /// ACLs depend on user, groups and host. A client from before a broker's failure would send its
  /// next request there, and wait for the timeout.
  private record Key(UserIdentity user, String host, List<Integer> activeBrokers) {}

  public Clients(Node node) throws IOException {
    var _ =
        alive.whenComplete(
            (_, cause) -> {
              if (!closing) {
                LOG.error("the console's clients have failed; its next request restarts it", cause);
              }
            });
    try {
      impersonation =
          thread
              .<Impersonation>ask(
                  promise ->
                      node.openImpersonation(
                          thread.loop(),
                          Outcome.of(promise::complete, promise::completeExceptionally)))
              .join();
    } catch (CompletionException e) {
      thread.close();
      throw new IOException("the console cannot connect to its broker", e);
    }
  }

  public int nodeId() {
    return impersonation.nodeId();
  }

  public Configs configs() {
    return impersonation.configs();
  }

  /// This node's metadata, unfiltered. Reading it costs the event loops nothing.
  ClusterImage image() {
    var image = new CompletableFuture<@Nullable ClusterImage>();
    impersonation.image(image::complete);
    ClusterImage found =
        image.completeOnTimeout(null, NODE_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    if (found == null) {
      throw ApiError.unavailable("The node does not answer.");
    }
    return found;
  }

  BlockingAdmin admin(HttpUser caller, List<Integer> activeBrokers) {
    return admins.get(
        new Key(caller.identity(), caller.from().host(), activeBrokers), _ -> newAdmin(caller));
  }

  private BlockingAdmin newAdmin(HttpUser caller) {
    var admin = new BlockingAdmin(loop(caller), ClientSettings.of(SETTINGS));
    return admin.probe(
        (one, reply) -> {
          one.cluster().stayAtBootstrap();
          reply.answered(admin);
        });
  }

  /// Sends records in order, with a producer of their own.
  List<Sent> send(HttpUser caller, List<ProducerRecord> records) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.putAll(PRODUCER_SETTINGS);
    return RecordSender.send(
        loop(caller), ProducerSettings.of(settings), Cluster::stayAtBootstrap, records);
  }

  TransactionSender sender(HttpUser caller, String transactionalId) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.putAll(PRODUCER_SETTINGS);
    settings.put("transactional.id", transactionalId);
    return new TransactionSender(
        loop(caller), ProducerSettings.of(settings), Cluster::stayAtBootstrap);
  }

  /// Whether a bug has ended the clients' thread.
  public boolean haveFailed() {
    return alive.isDone();
  }

  public boolean isClosed() {
    return closing;
  }

  @Override
  public void close() {
    closing = true;
    admins.invalidateAll();
    thread.close();
    impersonation.close();
  }

  private ToolLoop loop(HttpUser caller) {
    var user = new ImpersonatedUser(caller.identity(), caller.from());
    return new ToolLoop(thread, Connector.plain(impersonation.networkOf(user)));
  }
}
