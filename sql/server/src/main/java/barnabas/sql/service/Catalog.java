package barnabas.sql.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import barnabas.application.Cluster;
import barnabas.application.Producer;
import barnabas.application.Received;
import barnabas.client.ProducerRecord;
import barnabas.client.TopicPartition;
import barnabas.sql.engine.Job;
import barnabas.sql.format.Codec;
import barnabas.sql.format.Codecs;
import barnabas.sql.format.Format;
import barnabas.sql.plan.Jobs;
import barnabas.sql.plan.Source;
import barnabas.sql.plan.Sources;
import barnabas.sql.syntax.Parser;
import barnabas.sql.syntax.Statement;
import barnabas.sql.topic.Merge;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.Packed;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.SqlType.Simple;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams, tables, types and persistent queries, with one record for each in a compacted topic. A
/// record that can't be read costs only its own entry. Any thread may read; changes come from one
/// at a time. The records are described in docs/format/sql.md.
final class Catalog implements AutoCloseable {
  static final String TOPIC = "_barnabas_sql";

  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);
  private static final String SEQUENCE = "sequence";
  private static final SqlType TEXTS = new SqlType.ArrayOf(Simple.STRING);
  private static final int VERSION = 1;
  private static final Codec CODEC =
      Codecs.of(
          new Format("JSON", ',', true),
          List.of(
              new Field("version", Simple.INTEGER),
              new Field("owner", Simple.STRING),
              new Field("statements", TEXTS),
              new Field("starts", TEXTS),
              new Field("paused", Simple.BOOLEAN),
              new Field("sequence", Simple.BIGINT),
              new Field("upstream", TEXTS)));

  private final Topics topics;
  private final Cluster cluster;
  private @Nullable Producer producer;
  private volatile State state = new State(Map.of(), 0);

  private volatile Map<String, SqlType> types = Map.of();

  /// What the catalogue has under one key.
  sealed interface Entry {
    String key();
  }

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

  record QueryEntry(Job job, Jobs.Parsed parsed, boolean paused, String owner) implements Entry {
    @Override
    public String key() {
      return "query/" + job.id();
    }

    String statement() {
      return job.statements().getLast();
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

  private record State(Map<String, Entry> entries, long sequence) {}

  /// Reads the topic, after it has fenced any earlier server.
  Catalog(Cluster cluster, Topics topics) {
    this.cluster = cluster;
    this.topics = topics;
    createCompacted(topics, TOPIC, 1);
    producer();
  }

  static void createCompacted(Topics topics, String name, int partitions) {
    if (topics.find(name) == null) {
      topics.create(
          name,
          partitions,
          Math.min(3, topics.brokerCount()),
          Map.of("cleanup.policy", "compact", "segment.bytes", Integer.toString(16 << 20)));
    }
  }

  long sequence() {
    return state.sequence;
  }

  @Nullable SourceEntry source(String name) {
    return (SourceEntry) state.entries.get("source/" + name);
  }

  /// One whose name differs only in letter case counts if none has it exactly.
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
          Field.shown(name)
              + " does not exist as a stream or table. SHOW STREAMS and SHOW TABLES list those. A topic needs CREATE STREAM for this.");
    }
    return entry;
  }

  @Nullable QueryEntry query(String id) {
    return (QueryEntry) state.entries.get("query/" + id.toUpperCase(Locale.ROOT));
  }

  @Nullable TypeEntry type(String name) {
    return (TypeEntry) state.entries.get("type/" + name);
  }

  /// What a query of these sources waits for: see [Job#upstream].
  List<String> upstream(List<Source> sources) {
    List<String> ids = new ArrayList<>();
    if (sources.size() > 1) {
      addWriters(sources, new HashSet<>(), ids);
    }
    return ids;
  }

  private void addWriters(List<Source> sources, Set<String> seen, List<String> ids) {
    for (QueryEntry query : all(QueryEntry.class)) {
      if (sources.stream().anyMatch(each -> each.topic().equals(query.sink().topic()))
          && seen.add(query.job.id())) {
        addWriters(query.parsed.sources(), seen, ids);
        ids.add(query.job.id() + " " + query.sink().topic());
      }
    }
  }

  Map<String, SqlType> types() {
    return types;
  }

  /// In the order of their keys.
  <T extends Entry> List<T> all(Class<T> kind) {
    return state.entries.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /// Changes all of these or none, and raises the sequence.
  void change(List<? extends Entry> put, List<? extends Entry> removed) {
    // What could not be read again would be gone after a restart.
    put.forEach(each -> entry(each.key(), values(each)));
    Producer writer = producer();
    long sequence = state.sequence + 1;
    Map<String, Entry> entries = new TreeMap<>(state.entries);
    var _ = writer.begin();
    for (Entry entry : removed) {
      entries.remove(entry.key());
      var _ = writer.send(ProducerRecord.of(TOPIC, UTF_8.encode(entry.key()), null));
    }
    for (Entry entry : put) {
      entries.put(entry.key(), entry);
      var _ =
          writer.send(
              ProducerRecord.of(TOPIC, UTF_8.encode(entry.key()), CODEC.write(values(entry))));
    }
    var _ =
        writer.send(
            ProducerRecord.of(
                TOPIC,
                UTF_8.encode(SEQUENCE),
                CODEC.write(new Object[] {VERSION, null, null, null, null, sequence, null})));
    try {
      Topics.await(writer.commit());
    } catch (SqlRefusal e) {
      // It may have been committed. The next producer settles that, and reads the topic again.
      close();
      throw e;
    }
    publish(entries, sequence);
  }

  /// Makes sure that it has what the topic has, before a change is decided.
  void settle() {
    producer();
  }

  @Override
  public void close() {
    if (producer != null) {
      producer.close();
      producer = null;
    }
  }

  private Producer producer() {
    if (producer == null) {
      Producer fresh =
          cluster.producer(
              Map.of(
                  "transactional.id",
                  TOPIC + "_catalog",
                  "linger.ms",
                  "0",
                  "allow.auto.create.topics",
                  "false"));
      try {
        Topics.await(fresh.initTransactions());
        load();
      } catch (SqlRefusal e) {
        fresh.close();
        throw e;
      }
      producer = fresh;
    }
    return producer;
  }

  private void load() {
    Map<String, ByteBuffer> newest = new TreeMap<>();
    List<TopicPartition> partitions = topics.require(TOPIC).partitions();
    try (var merge =
        new Merge<>(
            topics,
            topics.starts(partitions),
            Topics.await(topics.ends(partitions)),
            Merge.Ending.STOPS,
            Merge.Plain::new)) {
      while (merge.await() instanceof Merge.Plain(Received record)) {
        newest.compute(String.valueOf(record.keyText()), (_, _) -> record.value());
      }
    }
    Map<String, Entry> entries = new TreeMap<>();
    long sequence = 0;
    for (Map.Entry<String, ByteBuffer> each : newest.entrySet()) {
      try {
        @Nullable Object[] values = CODEC.read(each.getValue());
        if (!Objects.equals(values[0], VERSION)) {
          throw SqlRefusal.invalid(
              "it has the version " + values[0] + ", and this release reads " + VERSION);
        } else if (each.getKey().equals(SEQUENCE)) {
          sequence = Packed.at(values, 5, Long.class);
        } else {
          Entry entry = entry(each.getKey(), values);
          entries.put(entry.key(), entry);
        }
      } catch (RuntimeException e) {
        LOG.error(
            "the entry {} of the topic {} can't be read, and is left out: {}",
            each.getKey(),
            TOPIC,
            e.toString());
      }
    }
    publish(entries, sequence);
  }

  private void publish(Map<String, Entry> entries, long sequence) {
    state = new State(entries, sequence);
    Map<String, SqlType> named = new TreeMap<>();
    all(TypeEntry.class).forEach(each -> named.put(each.name, each.type));
    types = named;
  }

  private static @Nullable Object[] values(Entry entry) {
    return switch (entry) {
      case SourceEntry it ->
          new Object[] {
            VERSION,
            it.owner,
            List.of(Sources.text(it.source), it.statement),
            null,
            null,
            null,
            null
          };
      case TypeEntry it ->
          new Object[] {
            VERSION, it.owner, Jobs.definitions(Map.of(it.name, it.type)), null, null, null, null
          };
      case QueryEntry it ->
          new Object[] {
            VERSION,
            it.owner,
            it.job.statements(),
            it.job.starts(),
            it.paused,
            null,
            it.job.upstream()
          };
    };
  }

  private static Entry entry(String key, @Nullable Object[] values) {
    List<String> statements = texts(values[2]);
    String owner = String.valueOf(values[1]);
    if (key.startsWith("source/")) {
      return new SourceEntry(Sources.parse(statements.get(0)), statements.get(1), owner);
    } else if (key.startsWith("query/")) {
      var job =
          new Job(
              key.substring("query/".length()),
              statements,
              true,
              texts(values[3]),
              values[6] == null ? List.of() : texts(values[6]));
      return new QueryEntry(job, Jobs.parse(job), Boolean.TRUE.equals(values[4]), owner);
    }
    var type = (Statement.CreateType) Parser.parse(statements.getFirst(), Map.of());
    return new TypeEntry(type.name(), type.type(), owner);
  }

  private static List<String> texts(@Nullable Object list) {
    return ((List<?>) requireNonNull(list)).stream().map(String.class::cast).toList();
  }
}
