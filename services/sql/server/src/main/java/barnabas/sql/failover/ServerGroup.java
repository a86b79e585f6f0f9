package barnabas.sql.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.application.Cluster;
import barnabas.application.Consumer;
import barnabas.application.Producer;
import barnabas.application.Received;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.topic.TopicConfigs;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.Values;
import barnabas.wire.SqlNames;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [Peers] of a cluster with several SQL servers, which exchange heartbeats through a compacted
/// topic. One thread writes this server's heartbeats, and another reads all of them. This object
/// guards the state.
public final class ServerGroup implements Peers {
  public static final String TOPIC = SqlNames.SERVERS;

  private static final Logger LOG = LoggerFactory.getLogger(ServerGroup.class);
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
  private static final Duration POLL = Duration.ofMillis(100);

  /// If the last heartbeat takes longer, the other servers notice the silence instead.
  private static final long RESIGN_MS_MAX = 2_000;

  private final Settings settings;
  private final Topics topics;
  private final Producer producer;
  private final Consumer consumer;
  private final Election election;
  private final ScheduledExecutorService writer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("servers-write").daemon().factory());
  private final Thread reader =
      Thread.ofPlatform().name("servers-read").daemon().unstarted(this::readAll);

  private Runnable changed = () -> {};
  private Supplier<Map<String, Status>> statuses = Map::of;
  private Role notifiedRole = Role.WAITING;
  private long appliedSequence;
  private long readOffset = -1;
  private boolean joined;
  private boolean closed;

  /// The settings of one server.
  ///
  /// @param node its broker's id
  /// @param preferred whether `sql.node` names that broker
  /// @param replicas the topic's replication factor
  /// @param interval between two heartbeats
  public record Settings(int node, boolean preferred, int replicas, Duration interval) {}

  public ServerGroup(Cluster cluster, Settings settings) {
    this.settings = settings;
    topics = new Topics(cluster);
    election = new Election(settings.node, settings.preferred);
    producer = cluster.producer(Map.of("linger.ms", "0", "allow.auto.create.topics", "false"));
    consumer =
        cluster.consumer(
            Map.of("auto.offset.reset", "earliest", "allow.auto.create.topics", "false"));
  }

  @Override
  public void join(Runnable whenChanged, Supplier<Map<String, Status>> ownStatuses) {
    createTopic();
    long end = requireNonNull(Topics.await(topics.ends(List.of(PARTITION))).get(PARTITION));
    consumer.assign(List.of(PARTITION));
    reader.start();
    awaitRead(end - 1);
    beat();
    synchronized (this) {
      joined = true;
      changed = whenChanged;
      statuses = ownStatuses;
    }
    long intervalMs = settings.interval.toMillis();
    var _ =
        writer.scheduleWithFixedDelay(
            () -> beatOrWarn(true), intervalMs, intervalMs, TimeUnit.MILLISECONDS);
  }

  @Override
  public int replicas() {
    return settings.replicas;
  }

  @Override
  public String idPrefix() {
    return settings.node + "_";
  }

  @Override
  public synchronized Role role() {
    return election.role();
  }

  @Override
  public synchronized @Nullable Status status(String queryId) {
    Election.Server leader = election.leader();
    return leader != null && election.others().contains(leader)
        ? leader.heartbeat().statuses().get(queryId)
        : null;
  }

  @Override
  public synchronized void applied(long sequence) {
    if (sequence > appliedSequence && !closed) {
      appliedSequence = sequence;
      writer.execute(() -> beatOrWarn(false));
    }
  }

  @Override
  public synchronized void awaitApplied(long sequence) {
    await(() -> behind(sequence).isEmpty());
    Election.Server leader = election.leader();
    if (leader != null && behind(sequence).contains(leader)) {
      throw SqlRefusal.unavailable(
          "The catalogue was changed, but the SQL server of node %d has not applied the change yet."
              .formatted(leader.id()));
    }
  }

  /// Resigns with a last heartbeat.
  @Override
  public void close() {
    synchronized (this) {
      if (joined && !closed) {
        writer.execute(() -> beatOrWarn(false));
      }
      closed = true;
      notifyAll();
    }
    writer.shutdown();
    try {
      var _ = writer.awaitTermination(RESIGN_MS_MAX, TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    writer.shutdownNow();
    try (topics;
        producer) {
      consumer.close();
    }
  }

  private void createTopic() {
    new TopicConfigs(topics)
        .ensureInternal(
            TOPIC,
            1,
            settings.replicas,
            Map.of("cleanup.policy", "compact", "segment.bytes", Integer.toString(1 << 20)));
  }

  private List<Election.Server> behind(long sequence) {
    return election.others().stream().filter(it -> it.heartbeat().sequence() < sequence).toList();
  }

  private void beatOrWarn(boolean periodic) {
    try {
      beat();
      if (periodic) {
        tick();
      }
    } catch (SqlRefusal e) {
      if (isOpen()) {
        LOG.warn("cannot send a heartbeat to the other SQL servers: {}", e.getMessage());
        recreateTopic();
      }
    }
  }

  private void recreateTopic() {
    try {
      createTopic();
    } catch (SqlRefusal e) {
      LOG.debug("cannot look for the topic {}", TOPIC, e);
    }
  }

  /// Sends a heartbeat, and waits until it is read back.
  private void beat() {
    ServerHeartbeat heartbeat;
    synchronized (this) {
      long epoch = closed ? election.claimedEpoch() : election.nextEpoch();
      heartbeat =
          new ServerHeartbeat(epoch, settings.preferred, appliedSequence, statuses.get(), closed);
    }
    ByteBuffer key = UTF_8.encode(Integer.toString(settings.node));
    var record = ProducerRecord.of(TOPIC, key, ByteBuffer.wrap(heartbeat.bytes()));
    awaitRead(Topics.await(producer.send(record)).offset());
  }

  private synchronized void tick() {
    election.tick();
    notifyAll();
  }

  private synchronized void awaitRead(long offset) {
    if (!await(() -> readOffset >= offset)) {
      throw SqlRefusal.unavailable("The topic " + TOPIC + " can't be read.");
    }
  }

  /// @return false if the time is up, or this is closed
  private synchronized boolean await(Supplier<Boolean> condition) {
    long dueNanos = System.nanoTime() + WAIT_NANOS_MAX;
    try {
      while (!condition.get() && !closed && dueNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, dueNanos - System.nanoTime());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return condition.get();
  }

  private synchronized boolean isOpen() {
    return !closed;
  }

  private void readAll() {
    while (isOpen()) {
      try {
        consumer.pollLater(POLL).join().forEach(this::observe);
        notifyOfChanges();
      } catch (CompletionException | IllegalStateException e) {
        // The writer notices that its heartbeats don't come back, and warns.
        LOG.debug("cannot read the topic {}", TOPIC, e);
        new CompletableFuture<>().completeOnTimeout(0, 1, TimeUnit.SECONDS).join();
      }
    }
  }

  private synchronized void observe(Received record) {
    readOffset = record.offset();
    notifyAll();
    try {
      var heartbeat = ServerHeartbeat.of(Values.bytes(requireNonNull(record.value())));
      election.observe(Integer.parseInt(record.keyText()), heartbeat);
      if (heartbeat.stopping() && joined && !closed) {
        // It may claim the epoch after that of a leader that has resigned.
        writer.execute(() -> beatOrWarn(false));
      }
    } catch (RuntimeException e) {
      LOG.warn("skipping the unreadable record {} of the topic {}", record.offset(), TOPIC);
    }
  }

  private synchronized void notifyOfChanges() {
    boolean newRole = notifiedRole != election.role();
    notifiedRole = election.role();
    if (!closed
        && (newRole
            || election.others().stream()
                .anyMatch(it -> it.heartbeat().sequence() > appliedSequence))) {
      changed.run();
    }
  }
}
