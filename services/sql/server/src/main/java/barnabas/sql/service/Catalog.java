package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.application.Refused;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Job;
import barnabas.sql.engine.QueryCounters;
import barnabas.sql.expression.Source;
import barnabas.sql.failover.Peers;
import barnabas.sql.plan.Jobs;
import barnabas.sql.topic.TopicConfigs;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.wire.ErrorCode;
import barnabas.wire.SqlNames;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The catalogue of streams, tables, types and persistent queries, stored as one record each in a
/// compacted topic (see docs/format/sql.md). An unreadable record affects only its own entry. Any
/// thread may read; the caller serializes changes.
final class Catalog implements AutoCloseable {
  static final String TOPIC = SqlNames.CATALOG;

  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);
  private static final String SEQUENCE = "sequence";

  /// Another server has taken the transactional id, or the id has expired since the last change.
  private static final Set<ErrorCode> FENCED =
      Set.of(
          ErrorCode.PRODUCER_FENCED,
          ErrorCode.INVALID_PRODUCER_EPOCH,
          ErrorCode.INVALID_TXN_STATE,
          ErrorCode.INVALID_PRODUCER_ID_MAPPING);

  /// The limit on the stored size. The parsed form is several times larger.
  private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 32;

  /// Users who don't administer the catalogue leave half of it to those who do.
  private static final long USERS_BYTES_MAX = BYTES_MAX / 2;

  private static final long OWNER_BYTES_MAX = BYTES_MAX / 8;

  /// Above [#BYTES_MAX], since PAUSE and RESUME are not checked and heaps differ a little.
  static final long LOADED_BYTES_MAX = BYTES_MAX + BYTES_MAX / 2;

  private final Topics topics;
  private final Cluster cluster;
  private final boolean shared;
  private final int replicas;
  private @Nullable Producer producer;

  /// Whether the outcome of the last change is unknown.
  private boolean unsettled;

  /// The topic's end at the last load, and the entries of that load by offset.
  private Map<TopicPartition, Long> loadedEnds = Map.of();

  private Map<Long, Optional<Entry>> parsed = Map.of();
  private volatile State state = new State(Map.of(), Map.of(), 0);

  private volatile Map<String, SqlType> types = Map.of();

  /// The keys of entries that are in the topic and did not fit the heap.
  private volatile Set<String> leftOut = Set.of();

  /// The same, and the keys of unreadable entries.
  private volatile Set<String> skipped = Set.of();

  /// An entry of the catalogue.
  sealed interface Entry {
    String key();

    String owner();
  }

  /// A stream or table.
  ///
  /// @param statement as it was typed
  /// @param owner the principal that created it
  record SourceEntry(Source source, String statement, String owner) implements Entry {
    @Override
    public String key() {
      return "source/" + source.name();
    }
  }

  record TypeEntry(String name, SqlType type, String owner) implements Entry {
    @Override
    public String key() {
      return "type/" + name;
    }
  }

  /// @param host the owner's address; empty for a query of release 0.2, or without authentication
  record QueryEntry(Job job, Jobs.Parsed parsed, boolean paused, String owner, String host)
      implements Entry {
    @Override
    public String key() {
      return "query/" + job.id();
    }

    String statement() {
      return Language.text(job.statements().getLast());
    }

    Source sink() {
      return requireNonNull(parsed.sink());
    }

    boolean reads(String source) {
      return parsed.sources().stream().anyMatch(each -> each.name().equals(source));
    }

    /// Whether it came with its sink, or else by INSERT INTO.
    boolean hasCreatedSink() {
      return !statement().regionMatches(true, 0, "INSERT", 0, "INSERT".length());
    }
  }

  /// An immutable snapshot of the catalogue.
  ///
  /// @param bytes the stored size of each entry
  private record State(Map<String, Entry> entries, Map<String, Long> bytes, long sequence) {}

  /// Another server has changed the catalogue meanwhile. The statement can be executed again.
  static final class Conflict extends RuntimeException {
    Conflict() {
      super("Another SQL server was changing the catalogue at the same time.");
    }
  }

  /// Reads the topic, after it has fenced any earlier server.
  Catalog(Cluster cluster, Topics topics, Peers peers) {
    shared = !peers.equals(Peers.NONE);
    replicas = peers.replicas();
    this.cluster = cluster;
    this.topics = topics;
    createCompacted(topics, TOPIC, 1, replicas);
    if (topics.find(QueryCounters.TOPIC) != null) {
      new TopicConfigs(topics).fitMinIsr(QueryCounters.TOPIC);
    }
    acquire();
    int found = Collections.min(topics.require(TOPIC).replicas());
    if (found < replicas) {
      LOG.warn(
          "the topic {} has {} of {} replicas, so SQL may not survive the loss of a broker;"
              + " `barnabas cluster replicate --execute` adds the others",
          TOPIC,
          found,
          replicas);
    }
  }

  /// Creates the topic of the queries' counters, unless it exists.
  void createCounters() {
    createCompacted(topics, QueryCounters.TOPIC, QueryCounters.PARTITIONS, replicas);
  }

  /// Until an upgrade is finalized, `replicasMin` is 1 with any number of brokers.
  static void createCompacted(Topics topics, String name, int partitions, int replicasMin) {
    new TopicConfigs(topics)
        .ensureInternal(
            name,
            partitions,
            Math.max(replicasMin, Math.min(3, topics.brokerCount())),
            Map.of("cleanup.policy", "compact", "segment.bytes", Integer.toString(16 << 20)));
  }

  long sequence() {
    return state.sequence;
  }

  @Nullable SourceEntry source(String name) {
    return (SourceEntry) state.entries.get("source/" + name);
  }

  /// Looks up a source: an exact match first, then a case-insensitive one.
  @Nullable SourceEntry sourceLike(String name) {
    SourceEntry exact = source(name);
    return exact != null
        ? exact
        : all(SourceEntry.class).stream()
            .filter(each -> each.source.name().equalsIgnoreCase(name))
            .findFirst()
            .orElse(null);
  }

  SourceEntry require(String name) {
    SourceEntry entry = sourceLike(name);
    if (entry == null) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.RELATION,
          Field.shown(name)
              + " does not exist as a stream or table. SHOW STREAMS and SHOW TABLES list"
              + " them. To use a topic here, declare it with CREATE STREAM.");
    }
    return entry;
  }

  @Nullable QueryEntry query(String id) {
    return (QueryEntry) state.entries.get("query/" + id.toUpperCase(Locale.ROOT));
  }

  /// The ids of all queries in the topic, including those that are unreadable or did not fit the
  /// heap.
  Set<String> storedQueries() {
    return Stream.concat(state.entries.keySet().stream(), skipped.stream())
        .filter(key -> key.startsWith("query/"))
        .map(key -> key.substring("query/".length()))
        .collect(Collectors.toSet());
  }

  @Nullable TypeEntry type(String name) {
    return (TypeEntry) state.entries.get("type/" + name);
  }

  Map<String, SqlType> types() {
    return types;
  }

  /// In the order of their keys.
  <T extends Entry> List<T> all(Class<T> kind) {
    return state.entries.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /// Refuses entries that make the catalogue, or their owner's part of it, grow beyond its limit.
  void requireSpace(List<? extends Entry> put, boolean administrator) {
    State now = state;
    for (Entry entry : put) {
      if (leftOut.contains(entry.key()) && !now.entries.containsKey(entry.key())) {
        throw SqlRefusal.limit(
            "%s is stored, but was not loaded. Use another name, or raise -Xmx in sql.jvm.options."
                .formatted(CatalogLog.shortened(entry.key())));
      }
    }
    long growth =
        put.stream().mapToLong(each -> bytes(each) - now.bytes.getOrDefault(each.key(), 0L)).sum();
    long all = growth;
    long own = growth;
    for (Entry entry : now.entries.values()) {
      long bytes = now.bytes.getOrDefault(entry.key(), 0L);
      all += bytes;
      own += entry.owner().equals(put.getFirst().owner()) ? bytes : 0;
    }
    long allMax = administrator ? BYTES_MAX : USERS_BYTES_MAX;
    if (growth > 0 && (all > allMax || (!administrator && own > OWNER_BYTES_MAX))) {
      throw SqlRefusal.limit(
          "The definitions of %s are limited to %d KiB. DROP some, or raise -Xmx in sql.jvm.options."
              .formatted(
                  all > allMax ? "all users" : "one user",
                  (all > allMax ? allMax : OWNER_BYTES_MAX) >> 10));
    }
  }

  /// Changes all of these or none, and raises the sequence.
  ///
  /// @throws Conflict if another server has prevented the change
  void change(List<? extends Entry> put, List<? extends Entry> removed) {
    Map<String, ByteBuffer> values = new HashMap<>();
    put.forEach(each -> values.put(each.key(), CatalogFormat.write(each)));
    // Checks that each entry can be parsed again; otherwise it would be lost at a restart.
    values.forEach((key, value) -> CatalogFormat.read(key, value.duplicate()));
    Producer writer = producer;
    if (writer == null) {
      // A refresh since acquire() has found another server's change, as at a takeover.
      throw new Conflict();
    }
    long sequence = state.sequence + 1;
    Map<String, Entry> entries = new TreeMap<>(state.entries);
    Map<String, Long> bytes = new HashMap<>(state.bytes);
    var _ = writer.begin();
    for (Entry entry : removed) {
      entries.remove(entry.key());
      bytes.remove(entry.key());
      send(writer, entry.key(), null);
    }
    for (Entry entry : put) {
      entries.put(entry.key(), entry);
      ByteBuffer value = requireNonNull(values.get(entry.key()));
      bytes.put(entry.key(), CatalogLog.bytes(entry.key(), value));
      send(writer, entry.key(), value);
    }
    send(writer, SEQUENCE, CatalogFormat.writeSequence(sequence));
    try {
      writer.commit().join();
      publish(entries, bytes, sequence);
    } catch (CompletionException e) {
      // It may have been committed. The next producer settles that, and reads the topic again.
      close();
      unsettled = true;
      loadedEnds = Map.of();
      parsed = Map.of();
      if (!isFenced(e)) {
        throw Topics.refusal(e);
      }
      acquire();
      if (state.sequence < sequence || !has(put, removed)) {
        throw new Conflict();
      }
    }
  }

  /// Fences the other servers and catches up with the topic, before a change is validated.
  void acquire() {
    if (producer != null) {
      refresh();
    }
    if (producer == null) {
      Producer fresh =
          cluster.producer(
              Map.of(
                  "transactional.id", TOPIC + "_catalog",
                  "linger.ms", "0",
                  "allow.auto.create.topics", "false"));
      try {
        Topics.await(fresh.initTransactions());
        load();
      } catch (SqlRefusal e) {
        fresh.close();
        throw e;
      }
      producer = fresh;
      unsettled = false;
    }
  }

  /// Catches up with the committed changes. It fences no other server, unless the outcome of this
  /// server's last change is unknown.
  void refresh() {
    long known = state.sequence;
    if (unsettled) {
      acquire();
    } else if (shared) {
      load();
      if (state.sequence != known) {
        // The server that made the change has fenced this one.
        close();
      }
    }
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close();
      producer = null;
    }
  }

  private static void send(Producer writer, String key, @Nullable ByteBuffer value) {
    var _ = writer.send(ProducerRecord.of(TOPIC, UTF_8.encode(key), value));
  }

  private static boolean isFenced(CompletionException failure) {
    return failure.getCause() instanceof Refused refused && FENCED.contains(refused.code());
  }

  private boolean has(List<? extends Entry> put, List<? extends Entry> removed) {
    return removed.stream().noneMatch(each -> state.entries.containsKey(each.key()))
        && put.stream()
            .allMatch(
                each ->
                    state.entries.get(each.key()) instanceof Entry stored
                        && CatalogFormat.write(stored).equals(CatalogFormat.write(each)));
  }

  private void load() {
    var log = new CatalogLog(topics);
    Map<TopicPartition, Long> ends = log.ends();
    if (ends.equals(loadedEnds)) {
      return;
    }
    Map<String, Entry> entries = new TreeMap<>();
    Map<String, Long> bytes = new HashMap<>();
    Map<Long, Optional<Entry>> byOffset = new HashMap<>();
    long[] sequence = {0};
    Set<String> unloaded = new HashSet<>();
    Set<String> missing = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    missing.addAll(
        log.read(
            ends,
            LOADED_BYTES_MAX,
            record -> {
              String key = String.valueOf(record.keyText());
              ByteBuffer value = requireNonNull(record.value());
              if (key.equals(SEQUENCE)) {
                sequence[0] = readable(key, () -> CatalogFormat.readSequence(value)).orElse(0L);
                return;
              }
              long size = CatalogLog.bytes(key, value);
              Optional<Entry> entry =
                  Objects.requireNonNullElseGet(
                      parsed.get(record.offset()),
                      () -> readable(key, () -> CatalogFormat.read(key, value)));
              byOffset.put(record.offset(), entry);
              if (entry.isPresent()) {
                entries.put(entry.get().key(), entry.get());
                bytes.put(entry.get().key(), size);
              } else {
                unloaded.add(key);
              }
            }));
    parsed = byOffset;
    loadedEnds = ends;
    // This server's own commit becomes readable a moment after it is acknowledged.
    if (sequence[0] >= state.sequence || unsettled) {
      unloaded.addAll(missing);
      leftOut = missing;
      skipped = unloaded;
      publish(entries, bytes, sequence[0]);
    }
  }

  private static <T> Optional<T> readable(String key, Supplier<T> reading) {
    try {
      return Optional.of(reading.get());
    } catch (RuntimeException e) {
      LOG.error(
          "skipping the unreadable entry {} of the topic {}: {}",
          CatalogLog.shortened(key),
          TOPIC,
          e.toString());
      return Optional.empty();
    }
  }

  private static long bytes(Entry entry) {
    return CatalogLog.bytes(entry.key(), CatalogFormat.write(entry));
  }

  private void publish(Map<String, Entry> entries, Map<String, Long> bytes, long sequence) {
    state = new State(entries, bytes, sequence);
    Map<String, SqlType> named = new TreeMap<>();
    all(TypeEntry.class).forEach(each -> named.put(each.name, each.type));
    types = named;
  }
}
