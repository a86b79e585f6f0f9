package barnabas.sql.topic;

import barnabas.application.Admin;
import barnabas.application.Cluster;
import barnabas.application.Refused;
import barnabas.client.DeadLetterTopics;
import barnabas.client.QuotaAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.sql.format.Registry;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.OwnTimestamps;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Admin operations on the cluster's topics and offsets. Thread-safe.
public final class Topics implements AutoCloseable {
  /// The level of the feature `barnabas.version` that enables language version 2.
  private static final int LANGUAGE_2_LEVEL = 4;

  private static final int LANGUAGE_4_LEVEL = 6;
  private static final int LANGUAGE_5_LEVEL = 7;
  private static final int LANGUAGE_6_LEVEL = 8;

  private final Cluster cluster;
  private final Registry registry;
  private final Admin admin;
  private final ReaderMemory.Budget budget;
  private final LongConsumer reads;

  /// A topic's metadata.
  ///
  /// @param id distinguishes it from an earlier topic of the same name
  /// @param replicas the replica count of each partition
  public record Topic(String name, String id, List<Integer> replicas) {
    public List<TopicPartition> partitions() {
      return IntStream.range(0, replicas.size())
          .mapToObj(each -> new TopicPartition(name, each))
          .toList();
    }
  }

  /// Without a schema registry.
  public Topics(Cluster cluster) {
    this(cluster, Registry.NONE);
  }

  public Topics(Cluster cluster, Registry registry) {
    this(cluster, registry, cluster.admin(), ReaderMemory.INTERNAL, _ -> {});
  }

  private Topics(
      Cluster cluster,
      Registry registry,
      Admin admin,
      ReaderMemory.Budget budget,
      LongConsumer reads) {
    this.cluster = cluster;
    this.registry = registry;
    this.admin = admin;
    this.budget = budget;
    this.reads = reads;
  }

  /// A variant for clients' queries, which fail if they wait too long for memory. It need not be
  /// closed.
  public Topics forClients() {
    return with(ReaderMemory.CLIENTS);
  }

  Topics with(ReaderMemory.Budget other) {
    return new Topics(cluster, registry, admin, other, reads);
  }

  /// A variant that reports the size of each record or stored row that is read through it. It need
  /// not be closed.
  public Topics counting(LongConsumer bytes) {
    return new Topics(cluster, registry, admin, budget, bytes);
  }

  public void countRead(long bytes) {
    reads.accept(bytes);
  }

  /// The registry that has the schemas of these topics.
  public Registry registry() {
    return registry;
  }

  /// The memory of those who read these topics.
  ReaderMemory.Budget budget() {
    return budget;
  }

  /// Waits for the cluster's answer.
  ///
  /// @throws SqlRefusal with its refusal
  public static <T> T await(CompletableFuture<T> answer) {
    try {
      return answer.join();
    } catch (CompletionException e) {
      throw refusal(e);
    }
  }

  /// As [#await], for a wait that no request's timeout bounds.
  ///
  /// @throws CancellationException if the thread is interrupted
  static <T> T awaitCancellably(CompletableFuture<T> answer) {
    try {
      return answer.get();
    } catch (ExecutionException e) {
      throw refusal(new CompletionException(e.getCause()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The query was cancelled.");
    }
  }

  public static SqlRefusal refusal(Throwable failure) {
    return switch (failure) {
      case CompletionException e when e.getCause() != null -> refusal(e.getCause());
      case SqlRefusal refusal -> refusal;
      case Refused refused when refused.code().name().endsWith("AUTHORIZATION_FAILED") ->
          SqlRefusal.forbidden(
              "The SQL server's own user lacks a permission: " + refused.getMessage());
      case Refused refused when refused.code() == ErrorCode.SASL_AUTHENTICATION_FAILED ->
          SqlRefusal.unavailable(
              "Authentication of the SQL server's own user, set in sql.client.config, failed: "
                  + refused.getMessage());
      case Refused refused when !refused.code().retriable() ->
          SqlRefusal.invalid("The broker rejected the request: " + refused.getMessage());
      default -> SqlRefusal.unavailable("The cluster did not answer: " + failure.getMessage());
    };
  }

  /// The topics among `names` that exist, by name.
  ///
  /// @param names null for all
  public CompletableFuture<SortedMap<String, Topic>> describe(@Nullable List<String> names) {
    return topology(names)
        .thenApply(
            topology -> {
              SortedMap<String, Topic> found = new TreeMap<>();
              for (Topology.Topic topic : topology.topics().values()) {
                if (topic.error() == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
                  throw SqlRefusal.forbidden(
                      "The SQL server's own user may not describe the topic " + topic.name() + ".");
                } else if (!topic.partitions().isEmpty()) {
                  found.put(
                      topic.name(),
                      new Topic(
                          topic.name(),
                          topic.id().toString(),
                          topic.partitions().stream()
                              .map(each -> each.replicas().size())
                              .toList()));
                }
              }
              return found;
            });
  }

  public @Nullable Topic find(String name) {
    return await(describe(List.of(name))).get(name);
  }

  public Topic require(String name) {
    Topic topic = find(name);
    if (topic == null) {
      throw missing(name);
    }
    return topic;
  }

  public static SqlRefusal missing(String name) {
    return SqlRefusal.unknown(
        SqlRefusal.Missing.RELATION, "The topic '" + name + "' does not exist.");
  }

  public String clusterId() {
    return String.valueOf(await(topology(List.of())).clusterId());
  }

  public int brokerCount() {
    return await(topology(List.of())).brokers().size();
  }

  /// The newest language version that the catalogue may hold. Until an upgrade is finalized, the
  /// previous release must be able to plan all of it.
  public Language storableLanguage() {
    CompletableFuture<?>[] answers =
        await(topology(List.of())).brokers().keySet().stream()
            .map(
                id -> admin.<ApiVersionsResponse>ask((one, reply) -> one.brokers().apis(id, reply)))
            .toArray(CompletableFuture<?>[]::new);
    if (answers.length == 0) {
      throw SqlRefusal.unavailable("The cluster has no live broker.");
    }
    return storableLanguage((ApiVersionsResponse) await(CompletableFuture.anyOf(answers)));
  }

  static Language storableLanguage(ApiVersionsResponse answer) {
    int level =
        answer.finalizedFeatures().stream()
            .filter(feature -> feature.name().equals("barnabas.version"))
            .mapToInt(feature -> feature.maxVersionLevel())
            .max()
            .orElse(0);
    if (level >= LANGUAGE_5_LEVEL) {
      return level >= LANGUAGE_6_LEVEL ? Language.V6 : Language.V5;
    }
    return level >= LANGUAGE_4_LEVEL
        ? Language.V4
        : level >= LANGUAGE_2_LEVEL ? Language.V3 : Language.V1;
  }

  /// Where partitions end: before their first open transaction.
  public CompletableFuture<SortedMap<TopicPartition, Long>> ends(
      Collection<TopicPartition> partitions) {
    return offsets(partitions, barnabas.client.Admin.LATEST);
  }

  /// Where partitions end, including their open transactions and the records behind those.
  CompletableFuture<SortedMap<TopicPartition, Long>> highWatermarks(
      Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> times = new TreeMap<>();
    partitions.forEach(each -> times.put(each, barnabas.client.Admin.LATEST));
    return times.isEmpty()
        ? CompletableFuture.completedFuture(new TreeMap<>())
        : admin.ask((one, reply) -> one.listOffsets(times, reply));
  }

  public SortedMap<TopicPartition, Long> starts(Collection<TopicPartition> partitions) {
    return await(offsets(partitions, barnabas.client.Admin.EARLIEST));
  }

  /// The first offsets of a time or later, from the time index; -1 where there is none.
  public SortedMap<TopicPartition, Long> at(Collection<TopicPartition> partitions, long timeMs) {
    return await(offsets(partitions, Math.max(0, timeMs)));
  }

  /// Does nothing if it exists.
  ///
  /// @param partitions -1 for the cluster's default, as with `replicas`
  public void create(String name, int partitions, int replicas, Map<String, String> configs) {
    try {
      admin
          .<CreateTopicsResponse.CreatableTopicResult>ask(
              (one, reply) -> one.createTopic(name, partitions, (short) replicas, configs, reply))
          .join();
    } catch (CompletionException e) {
      ErrorCode code = e.getCause() instanceof Refused refused ? refused.code() : null;
      if (code != ErrorCode.TOPIC_ALREADY_EXISTS) {
        throw refusal(e);
      }
    }
  }

  /// Does nothing if the topic exists.
  public void createForDeadLetters(String name) {
    var _ =
        await(
            admin.<Boolean>ask(
                (one, reply) ->
                    new DeadLetterTopics(one).create(name, (short) -1, Map.of(), reply)));
  }

  public CompletableFuture<SortedMap<TopicPartition, Long>> committed(String group) {
    return admin.committed(group);
  }

  /// Sets the offsets of a group without members.
  public void commit(String group, Map<TopicPartition, Long> offsets) {
    await(commitLater(group, offsets));
  }

  public CompletableFuture<String> commitLater(String group, Map<TopicPartition, Long> offsets) {
    return admin.resetGroup(group, offsets);
  }

  boolean isCompacted(String name) {
    return String.valueOf(configs(name).get("cleanup.policy")).contains("compact");
  }

  /// 0 if the user may not read the topic's configs.
  long deleteRetentionMs(String name) {
    try {
      return configs(name).get("delete.retention.ms") instanceof String text
          ? Long.parseLong(text.strip())
          : 0;
    } catch (SqlRefusal e) {
      if (e.kind() != SqlRefusal.Kind.FORBIDDEN) {
        throw e;
      }
      return 0;
    }
  }

  /// The offsets after the last tombstone or marker that compaction has removed. Empty if a broker
  /// is of release 0.3, which does not tell them.
  SortedMap<TopicPartition, Long> purged(Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> times = new TreeMap<>();
    partitions.forEach(each -> times.put(each, OwnTimestamps.PURGED));
    try {
      return admin
          .<SortedMap<TopicPartition, Long>>ask((one, reply) -> one.listOffsets(times, reply))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof Refused refused
          && refused.code() == ErrorCode.UNSUPPORTED_VERSION) {
        return new TreeMap<>();
      }
      throw refusal(e);
    }
  }

  Map<String, @Nullable String> configs(String name) {
    return await(admin.topicConfigs(name));
  }

  /// All client quotas of the cluster.
  public CompletableFuture<List<QuotaAdmin.Quotas>> quotas() {
    return admin.ask((one, reply) -> one.quotas().describe(new TreeMap<>(), reply));
  }

  public void delete(String name) {
    await(admin.deleteTopic(name));
  }

  public void deleteIfExists(String name) {
    try {
      if (find(name) != null) {
        admin.deleteTopic(name).join();
      }
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof Refused refused
          && refused.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) {
        throw refusal(e);
      }
    }
  }

  public Cluster cluster() {
    return cluster;
  }

  @Override
  public void close() {
    try {
      admin.close();
    } catch (CompletionException e) {
      // The cluster's clients were all closed before.
      if (!(e.getCause() instanceof IllegalStateException)) {
        throw e;
      }
    }
  }

  private CompletableFuture<Topology> topology(@Nullable List<String> names) {
    return admin.ask((one, reply) -> one.describe(names, reply));
  }

  private CompletableFuture<SortedMap<TopicPartition, Long>> offsets(
      Collection<TopicPartition> partitions, long time) {
    if (partitions.isEmpty()) {
      return CompletableFuture.completedFuture(new TreeMap<>());
    }
    Map<TopicPartition, Long> times = new TreeMap<>();
    partitions.forEach(each -> times.put(each, time));
    return admin.ask((one, reply) -> one.listStableOffsets(times, reply));
  }
}
