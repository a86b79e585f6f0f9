package barnabas.admin.offsets;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.StandbyAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.DescribeProducersResponse.ProducerState;
import barnabas.wire.DescribeTransactionsResponse.TransactionState;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.ListTransactionsResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds open transactions, the records and groups that they block, and whether a coordinator will
/// end them. Owned by one command.
public final class OpenTransactions {

  public static final String OFFSETS_TOPIC = "__consumer_offsets";
  public static final String STATE_TOPIC = "__transaction_state";

  private final BlockingAdmin admin;
  private final Topology topology;
  private @Nullable SortedMap<TopicPartition, SortedSet<String>> groups;

  public OpenTransactions(BlockingAdmin admin) {
    this(admin, null);
  }

  /// @param topics the only ones that it looks into; null for all
  public OpenTransactions(BlockingAdmin admin, @Nullable List<String> topics) {
    this.admin = admin;
    this.topology = admin.ask((one, reply) -> one.describe(topics, reply));
  }

  /// All partitions of the cluster, the internal ones too.
  public List<TopicPartition> partitions() {
    var all = new ArrayList<TopicPartition>();
    for (Topology.Topic topic : topology.topics().values()) {
      topic.partitions().forEach(one -> all.add(new TopicPartition(topic.name(), one.index())));
    }
    return all;
  }

  /// Whether it exists and has a leader to ask.
  public boolean hasLeader(TopicPartition partition) {
    return topology.leader(partition) != Topology.NO_LEADER;
  }

  /// The coordinator's description of a transactional id; null if there is no such id.
  public @Nullable TransactionState describe(String id) {
    // Asking for a coordinator would create the topic.
    if (topology.topic(STATE_TOPIC) == null && list(List.of()).isEmpty()) {
      return null;
    }
    return Lookups.transaction(admin, id);
  }

  public List<ListTransactionsResponse.TransactionState> list(List<String> states) {
    return admin.ask((one, reply) -> one.transactions().list(states, List.of(), reply));
  }

  /// The partitions that the coordinator has in a transaction.
  public static SortedSet<TopicPartition> partitionsOf(TransactionState transaction) {
    var all = new TreeSet<TopicPartition>();
    for (var topic : transaction.topics()) {
      topic.partitions().forEach(index -> all.add(new TopicPartition(topic.topic(), index)));
    }
    return all;
  }

  /// Where a transaction has records without a marker.
  public List<OpenTransaction> of(TransactionState transaction) {
    return in(partitionsOf(transaction)).stream()
        .filter(open -> open.producer().producerId() == transaction.producerId())
        .toList();
  }

  /// The open transactions in these partitions, skipping those without a leader.
  public List<OpenTransaction> in(Collection<TopicPartition> partitions) {
    List<TopicPartition> led = partitions.stream().filter(this::hasLeader).toList();
    SortedMap<TopicPartition, List<ProducerState>> producers =
        admin.ask((one, reply) -> one.describeProducers(led, reply));
    var latest = new TreeMap<TopicPartition, Long>();
    led.forEach(partition -> latest.put(partition, Admin.LATEST));
    SortedMap<TopicPartition, Long> ends =
        admin.ask((one, reply) -> one.listOffsets(latest, reply));
    var open = new ArrayList<OpenTransaction>();
    producers.forEach(
        (partition, all) ->
            all.stream()
                .filter(one -> one.currentTxnStartOffset() >= 0)
                .forEach(
                    one ->
                        open.add(
                            new OpenTransaction(
                                partition, one, ends.getOrDefault(partition, 0L)))));
    return open;
  }

  /// The transactions that no coordinator will end. The partitions are queried again after the
  /// coordinators, so that a transaction that ended in between is not reported as hanging. The
  /// result is certain only if ACLs hide nothing: see `HiddenTransactions`.
  public Hanging hanging(List<OpenTransaction> candidates) {
    Map<OpenTransaction, String> owners = owners(candidates);
    List<OpenTransaction> orphans =
        candidates.stream().filter(open -> !owners.containsKey(open)).toList();
    if (!orphans.isEmpty() && isCopy()) {
      throw new ToolFailure(
          "this cluster is a standby, whose open transactions the primary ends; look for hanging ones there");
    }
    return new Hanging(
        in(orphans.stream().map(OpenTransaction::partition).distinct().toList()).stream()
            .filter(now -> orphans.stream().anyMatch(now::isSame))
            .toList(),
        owners);
  }

  private boolean isCopy() {
    String state =
        admin.askUnless(
            List.of(ErrorCode.UNSUPPORTED_VERSION, ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
            "",
            (one, reply) -> new StandbyAdmin(one).describe(reply));
    return StandbyState.parse(state).role().isCopy();
  }

  /// The transactional id of each transaction that a coordinator is going to end.
  ///
  /// @throws ToolFailure if not all coordinators can be asked
  public Map<OpenTransaction, String> owners(List<OpenTransaction> candidates) {
    if (candidates.isEmpty()) {
      return Map.of();
    }
    Topology.Topic states = topology.topic(STATE_TOPIC);
    if (states != null
        && states.partitions().stream()
            .anyMatch(one -> !hasLeader(new TopicPartition(STATE_TOPIC, one.index())))) {
      throw new ToolFailure(
          "a partition of "
              + STATE_TOPIC
              + " has no leader, so it is unknown which transactions hang");
    }
    Map<Long, List<OpenTransaction>> byProducer =
        candidates.stream().collect(Collectors.groupingBy(open -> open.producer().producerId()));
    List<Long> producers = List.copyOf(byProducer.keySet());
    List<ListTransactionsResponse.TransactionState> ofProducers =
        admin.ask(
            (one, reply) ->
                one.transactions().listComplete(TransactionStates.OPEN, producers, reply));
    var owners = new HashMap<OpenTransaction, String>();
    for (var listed : ofProducers) {
      if (describe(listed.transactionalId()) instanceof TransactionState known) {
        SortedSet<TopicPartition> partitions = partitionsOf(known);
        byProducer.getOrDefault(listed.producerId(), List.of()).stream()
            .filter(open -> partitions.contains(open.partition()))
            .forEach(open -> owners.put(open, known.transactionalId()));
      }
    }
    return owners;
  }

  /// The groups that read a partition, or whose offsets it stores.
  public SortedSet<String> groupsAt(TopicPartition partition) {
    if (groups == null) {
      groups = new TreeMap<>();
      for (ListGroupsResponse.ListedGroup group : admin.groups()) {
        enter(group.groupId(), groups);
      }
    }
    return groups.getOrDefault(partition, new TreeSet<>());
  }

  private void enter(String group, Map<TopicPartition, SortedSet<String>> byPartition) {
    var partitions = new TreeSet<>(Lookups.committedOffsets(admin, group).keySet());
    GroupDescription.of(admin, group)
        .members()
        .forEach(member -> partitions.addAll(member.parts()));
    Topology.Topic offsets = topology.topic(OFFSETS_TOPIC);
    if (offsets != null && !offsets.partitions().isEmpty()) {
      int hash = group.hashCode() == Integer.MIN_VALUE ? 0 : Math.abs(group.hashCode());
      partitions.add(new TopicPartition(OFFSETS_TOPIC, hash % offsets.partitions().size()));
    }
    partitions.forEach(one -> byPartition.computeIfAbsent(one, _ -> new TreeSet<>()).add(group));
  }

  /// The result of a search for hanging transactions.
  ///
  /// @param owners the transactional ids of the candidates that a coordinator is going to end
  public record Hanging(List<OpenTransaction> transactions, Map<OpenTransaction, String> owners) {}

  /// A transaction in one partition.
  ///
  /// @param end the partition's high watermark
  public record OpenTransaction(TopicPartition partition, ProducerState producer, long end) {

    public long firstOffset() {
      return producer.currentTxnStartOffset();
    }

    /// The number of offsets that read_committed consumers cannot read, from any producer.
    public long held() {
      return Math.max(0, end - firstOffset());
    }

    boolean isSame(OpenTransaction other) {
      return partition.equals(other.partition) && firstOffset() == other.firstOffset();
    }
  }
}
