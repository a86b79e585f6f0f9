package barnabas.application;

import barnabas.client.ClientSettings;
import barnabas.client.CommittedOffset;
import barnabas.client.ConfigAdmin;
import barnabas.client.Connector;
import barnabas.client.ReassignmentAdmin;
import barnabas.client.Reply;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.wire.CreateTopicsResponse;
import barnabas.wire.DescribeConfigsResponse;
import barnabas.wire.ListGroupsResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The admin client: inspects and changes a cluster. Thread-safe.
///
/// Each operation is retried on retriable errors until `default.api.timeout.ms` expires. [#ask]
/// gives access to operations that have no method here.
public final class Admin implements AutoCloseable {

  private final ClientThread thread;
  private final barnabas.client.Admin admin;

  Admin(ClientThread thread, Connector connector, ClientSettings settings) {
    this.thread = thread;
    this.admin = thread.make(() -> new barnabas.client.Admin(thread.loop(), connector, settings));
  }

  /// Creates a topic with the cluster's default replication factor.
  public CompletableFuture<TopicFacts> createTopic(String name, int partitions) {
    return createTopic(name, partitions, Map.of());
  }

  /// Creates a topic.
  ///
  /// @param configs by Kafka's keys, such as `retention.ms`
  public CompletableFuture<TopicFacts> createTopic(
      String name, int partitions, Map<String, String> configs) {
    return this.<CreateTopicsResponse.CreatableTopicResult>ask(
            (one, reply) -> one.createTopic(name, partitions, (short) -1, configs, reply))
        .thenApply(made -> new TopicFacts(name, made.topicId().toString(), made.numPartitions()));
  }

  /// Lists the topics by name, without internal ones.
  public CompletableFuture<SortedMap<String, TopicFacts>> topics() {
    return this.<Topology>ask((one, reply) -> one.describe(null, reply))
        .thenApply(
            topology -> {
              var facts = new TreeMap<String, TopicFacts>();
              for (Topology.Topic topic : topology.topics().values()) {
                if (!topic.internal()) {
                  int partitions = topic.partitions().size();
                  facts.put(
                      topic.name(),
                      new TopicFacts(topic.name(), topic.id().toString(), partitions));
                }
              }
              return facts;
            });
  }

  /// Adds partitions to a topic.
  ///
  /// @param partitions the new total
  public CompletableFuture<Integer> growTopic(String name, int partitions) {
    return ask((one, reply) -> one.createPartitions(name, partitions, toReply(reply, partitions)));
  }

  /// Deletes a topic with all its records.
  public CompletableFuture<String> deleteTopic(String name) {
    return ask((one, reply) -> one.deleteTopic(name, toReply(reply, name)));
  }

  /// A topic's configuration, including defaults, by Kafka's keys.
  public CompletableFuture<SortedMap<String, @Nullable String>> topicConfigs(String name) {
    return this.<DescribeConfigsResponse.DescribeConfigsResult>ask(
            (one, reply) -> one.configs().describe(ConfigAdmin.Resource.topic(name), reply))
        .thenApply(
            described -> {
              var configs = new TreeMap<String, @Nullable String>();
              described.configs().forEach(config -> configs.put(config.name(), config.value()));
              return configs;
            });
  }

  /// Changes a topic's configuration.
  ///
  /// @param changes new values by their keys; null deletes a value
  public CompletableFuture<String> alterTopic(String name, Map<String, @Nullable String> changes) {
    var sorted = new TreeMap<String, @Nullable String>(changes);
    return ask(
        (one, reply) ->
            one.configs().alter(ConfigAdmin.Resource.topic(name), sorted, toReply(reply, name)));
  }

  /// Changes a group's configs, such as a queue's `share.retry.backoff`. The group need not exist.
  /// A null value removes a config.
  public CompletableFuture<String> alterGroup(String group, Map<String, @Nullable String> changes) {
    var sorted = new TreeMap<String, @Nullable String>(changes);
    return ask(
        (one, reply) ->
            one.configs().alter(ConfigAdmin.Resource.group(group), sorted, toReply(reply, group)));
  }

  /// The log start offsets.
  public CompletableFuture<SortedMap<TopicPartition, Long>> firstOffsets(
      Collection<TopicPartition> partitions) {
    return offsets(partitions, barnabas.client.Admin.EARLIEST);
  }

  /// The end offsets: those after the last records.
  public CompletableFuture<SortedMap<TopicPartition, Long>> endOffsets(
      Collection<TopicPartition> partitions) {
    return offsets(partitions, barnabas.client.Admin.LATEST);
  }

  /// The first offsets at or after a time; -1 where there is no such record.
  public CompletableFuture<SortedMap<TopicPartition, Long>> offsetsAt(
      Collection<TopicPartition> partitions, Instant time) {
    return offsets(partitions, time.toEpochMilli());
  }

  /// Deletes the oldest records.
  ///
  /// @param before the first offset to keep of each partition
  /// @return the first offset of each afterwards
  public CompletableFuture<SortedMap<TopicPartition, Long>> deleteRecords(
      Map<TopicPartition, Long> before) {
    return ask((one, reply) -> one.deleteRecords(before, reply));
  }

  /// Starts reassigning partitions to other brokers. If it fails for some, the others still start.
  ///
  /// @param targets each partition's replicas, the preferred leader first
  public CompletableFuture<Set<TopicPartition>> reassign(
      Map<TopicPartition, List<Integer>> targets) {
    var all = new TreeMap<>(targets);
    return ask(
        (one, reply) ->
            new ReassignmentAdmin(one).reassign(all, "", unlessRefused(reply, all.keySet())));
  }

  /// Cancels reassignments, restoring the original replicas.
  public CompletableFuture<Set<TopicPartition>> cancelReassignments(
      Collection<TopicPartition> partitions) {
    var all = new TreeSet<>(partitions);
    return ask(
        (one, reply) -> new ReassignmentAdmin(one).cancel(all, "", unlessRefused(reply, all)));
  }

  /// The ongoing reassignments.
  public CompletableFuture<SortedMap<TopicPartition, ReassignmentAdmin.Reassignment>>
      reassignments() {
    return this.<ReassignmentAdmin.Assignments>ask(
            (one, reply) -> new ReassignmentAdmin(one).assignments(true, reply))
        .thenApply(ReassignmentAdmin.Assignments::moves);
  }

  /// All groups, sorted by their ids.
  public CompletableFuture<List<GroupFacts>> groups() {
    return this.<List<ListGroupsResponse.ListedGroup>>ask((one, reply) -> one.groups().list(reply))
        .thenApply(
            listed ->
                listed.stream()
                    .map(g -> new GroupFacts(g.groupId(), g.groupState(), g.groupType()))
                    .sorted(Comparator.comparing(GroupFacts::id))
                    .toList());
  }

  /// A group's committed offsets: the next offset to read in each partition.
  public CompletableFuture<SortedMap<TopicPartition, Long>> committed(String group) {
    return this.<SortedMap<TopicPartition, CommittedOffset>>ask(
            (one, reply) -> one.groups().committed(group, reply))
        .thenApply(Admin::offsets);
  }

  /// Sets the offsets of a group that has no members.
  public CompletableFuture<String> resetGroup(String group, Map<TopicPartition, Long> offsets) {
    var all = commits(offsets);
    return ask((one, reply) -> one.groups().commit(group, all, reply));
  }

  /// Deletes a group that has no members, with its offsets.
  public CompletableFuture<String> deleteGroup(String group) {
    return ask((one, reply) -> one.groups().delete(group, reply));
  }

  /// Calls the underlying [barnabas.client.Admin] on its thread.
  public <R> CompletableFuture<R> ask(BiConsumer<barnabas.client.Admin, Reply<R>> question) {
    return thread.ask(promise -> question.accept(admin, reply(promise)));
  }

  @Override
  public void close() {
    ClientThread.waitFor(
        thread.<Boolean>ask(
            promise -> {
              admin.close();
              promise.complete(true);
            }));
  }

  static <R> Reply<R> reply(CompletableFuture<R> promise) {
    return Reply.of(
        promise::complete,
        (code, words) -> promise.completeExceptionally(new Refused(code, words)));
  }

  static SortedMap<TopicPartition, Long> offsets(
      SortedMap<TopicPartition, CommittedOffset> committed) {
    var offsets = new TreeMap<TopicPartition, Long>();
    committed.forEach((partition, one) -> offsets.put(partition, one.offset()));
    return offsets;
  }

  static Map<TopicPartition, CommittedOffset> commits(Map<TopicPartition, Long> offsets) {
    var all = new TreeMap<TopicPartition, CommittedOffset>();
    offsets.forEach((partition, offset) -> all.put(partition, CommittedOffset.of(offset)));
    return all;
  }

  private CompletableFuture<SortedMap<TopicPartition, Long>> offsets(
      Collection<TopicPartition> partitions, long time) {
    var times = new TreeMap<TopicPartition, Long>();
    new ArrayList<>(partitions).forEach(partition -> times.put(partition, time));
    return ask((one, reply) -> one.listOffsets(times, reply));
  }

  private static <S, R> Reply<S> toReply(Reply<R> reply, R answer) {
    return reply.after(_ -> reply.answered(answer));
  }

  private static <R> Reply<List<ReassignmentAdmin.Refusal>> unlessRefused(
      Reply<R> reply, R answer) {
    return reply.after(
        refusals -> {
          if (refusals.isEmpty()) {
            reply.answered(answer);
          } else {
            ReassignmentAdmin.Refusal first = refusals.getFirst();
            reply.failed(first.code(), first.partition() + ": " + first.words());
          }
        });
  }

  /// A topic's name, id and partition count.
  ///
  /// @param id in Kafka's 22-character form
  public record TopicFacts(String name, String id, int partitions) {}

  /// A group's id, state and type.
  ///
  /// @param state such as `Stable` or `Empty`
  /// @param type `classic` or `consumer`; empty if the broker does not report it
  public record GroupFacts(String id, String state, String type) {}
}
