package barnabas.admin.deletion;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.offsets.GroupDescription;
import barnabas.admin.offsets.OffsetPlan;
import barnabas.admin.records.Retention;
import barnabas.admin.records.TopicScan;
import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.ConfigAdmin;
import barnabas.client.GroupAdmin;
import barnabas.client.QueueSetup;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Holds;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.SqlNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Names the services, holds and queues that need a topic's records, as far as the user may see
/// them. Owned by one command or request.
public final class TopicReaders {
  private static final int COUNTED_OFFSETS_MAX = 100;

  private final BlockingAdmin admin;
  private final Topology.Topic topic;
  private final Retention retention;
  private final GroupListing groups;

  /// The topic's configs name its holds and its Iceberg table, so unknown configs are a reason too.
  private final List<String> ofUnknownConfigs;

  public TopicReaders(BlockingAdmin admin, Topology.Topic topic) {
    this(admin, topic, new GroupListing(admin));
  }

  TopicReaders(BlockingAdmin admin, Topology.Topic topic, GroupListing groups) {
    this.admin = admin;
    this.topic = topic;
    this.groups = groups;
    Retention known = Retention.ifAllowed(admin, topic.name());
    this.retention = requireNonNullElse(known, new Retention(topic.name(), Map.of()));
    this.ofUnknownConfigs =
        known == null ? List.of("can't read the configs of " + topic.name()) : List.of();
  }

  /// The readers of several topics, with one listing of the groups.
  public static Stream<TopicReaders> of(BlockingAdmin admin, Stream<Topology.Topic> topics) {
    var groups = new GroupListing(admin);
    return topics.map(topic -> new TopicReaders(admin, topic, groups));
  }

  /// The reasons not to delete the topic; empty if there are none.
  public List<String> againstDeletion() {
    List<String> reasons = new ArrayList<>(ofOwner());
    reasons.addAll(ofUnknownConfigs);
    reasons.addAll(ofDeadLetters());
    new ServiceReaders(admin, retention)
        .all()
        .forEach(reader -> reasons.add("%s is used by %s".formatted(topic.name(), reader.name())));
    reasons.addAll(unfinished(holdsAndQueues()));
    return reasons;
  }

  /// The reasons not to execute a trim; empty if there are none.
  public List<String> againstTrim(OffsetPlan plan) {
    Map<TopicPartition, Long> starts = new TreeMap<>();
    plan.changes()
        .moves()
        .forEach(
            move -> starts.put(new TopicPartition(move.topic(), move.partition()), move.after()));
    if (starts.isEmpty()) {
      return List.of();
    }
    Map<String, String> waiting = holdsAndQueues();
    for (ServiceReaders.Reader reader : new ServiceReaders(admin, retention).all()) {
      // A query also names the topic that it writes, but has no offsets there.
      if (reader.group() instanceof String group
          && (!group.startsWith(SqlNames.GROUP_PREFIX) || !offsets(group).isEmpty())) {
        waiting.put(group, reader.name());
      }
    }
    return Stream.of(ofOwner(), ofUnknownConfigs, unread(waiting, starts))
        .flatMap(List::stream)
        .toList();
  }

  /// The reasons not to delete a group's offsets in the topic; empty if there are none.
  public List<String> againstForgetting(String group) {
    if (groups.isQueue(group) && !offsets(group).isEmpty()) {
      return unfinished(Map.of(group, "the queue " + group));
    } else if (!ofUnknownConfigs.isEmpty()) {
      return ofUnknownConfigs;
    }
    return Stream.concat(
            new ServiceReaders(admin, retention)
                .all().stream()
                    .filter(reader -> group.equals(reader.group()))
                    .map(ServiceReaders.Reader::name),
            retention.holds().stream().filter(group::equals).map(id -> "the hold " + id))
        .limit(1)
        .map(name -> "%s would lose its position in %s".formatted(name, topic.name()))
        .toList();
  }

  /// The same in all topics in which these groups or queues have offsets.
  public static List<String> againstGroupDeletion(BlockingAdmin admin, String... ids) {
    var groups = new GroupListing(admin);
    List<String> reasons = new ArrayList<>();
    for (String group : ids) {
      groups.offsets(group).keySet().stream()
          .map(TopicPartition::topic)
          .distinct()
          .map(name -> Lookups.topic(admin, name))
          .flatMap(Stream::ofNullable)
          .map(topic -> new TopicReaders(admin, topic, groups))
          .forEach(readers -> reasons.addAll(readers.againstForgetting(group)));
    }
    return reasons.stream().distinct().toList();
  }

  /// A broker does not know its consumers' `auto.offset.reset`, so every running group counts. A
  /// hold, a queue and a service begin a new partition at its first record.
  List<String> againstMorePartitions() {
    List<ServiceReaders.Reader> services = new ServiceReaders(admin, retention).all();
    List<String> keyed = new ArrayList<>();
    if (retention.compacts()) {
      keyed.add("the topic is compacted");
    }
    services.stream()
        .filter(ServiceReaders.Reader::keepsKeys)
        .forEach(reader -> keyed.add(reader.name() + " has one row for each key"));
    for (String queue : queues()) {
      if (mayHaveConfig(queue, "share.key.ordering.enable", Boolean::parseBoolean)) {
        keyed.add("the queue " + queue + " keeps the order of each key");
      }
    }
    List<String> reasons = new ArrayList<>();
    if (!ofUnknownConfigs.isEmpty() && mayHaveRecords()) {
      reasons.addAll(ofUnknownConfigs);
    }
    if (!keyed.isEmpty() && mayHaveRecords()) {
      reasons.add(
          "keys of %s would move to other partitions, but %s"
              .formatted(topic.name(), String.join(", and ", keyed)));
    }
    consumerGroups()
        .filter(this::hasMemberHere)
        .map(ListGroupsResponse.ListedGroup::groupId)
        .filter(id -> !retention.holds().contains(id))
        .filter(id -> services.stream().noneMatch(reader -> id.equals(reader.group())))
        .forEach(
            id ->
                reasons.add(
                    "the group %s is running, and with auto.offset.reset=latest would skip the first records of a new partition"
                        .formatted(id)));
    return reasons;
  }

  /// The applications' groups without members that have offsets in the topic.
  List<String> stoppedGroups() {
    return consumerGroups()
        .filter(group -> !GroupAdmin.hasMembers(group))
        .map(ListGroupsResponse.ListedGroup::groupId)
        .filter(id -> !offsets(id).isEmpty())
        .toList();
  }

  /// The reasons not to end these holds. A queue holds without being named.
  List<String> againstRelease(List<String> holds) {
    Map<String, String> waiting = holdsAndQueues();
    waiting.keySet().retainAll(holds);
    queues().forEach(waiting::remove);
    return unfinished(waiting);
  }

  /// The reason why readers may be unknown; empty if the user may read the topic's configs.
  public List<String> ofUnknownConfigs() {
    return ofUnknownConfigs;
  }

  /// The groups and services, other than this group, that would get a new record.
  public SortedSet<String> otherThan(String group) {
    SortedSet<String> readers = new TreeSet<>();
    new ServiceReaders(admin, retention).all().forEach(reader -> readers.add(reader.name()));
    Stream.concat(
            retention.holds().stream(),
            groups.stream()
                .filter(each -> !offsets(each.groupId()).isEmpty() || hasMemberHere(each))
                .map(ListGroupsResponse.ListedGroup::groupId))
        .filter(id -> !id.equals(group) && !InternalTopic.isOfService(id))
        .forEach(id -> readers.add("the group " + id));
    return readers;
  }

  /// The queues that have read the topic.
  List<String> queues() {
    return groups.stream()
        .filter(Lookups::isQueue)
        .map(ListGroupsResponse.ListedGroup::groupId)
        .filter(id -> !offsets(id).isEmpty())
        .toList();
  }

  /// Where a group or a queue continues in the topic's partitions.
  Map<TopicPartition, Long> offsets(String group) {
    Map<TopicPartition, Long> offsets = new TreeMap<>(groups.offsets(group));
    offsets.keySet().removeIf(partition -> !partition.topic().equals(topic.name()));
    return offsets;
  }

  private List<String> ofDeadLetters() {
    if (!Boolean.parseBoolean(retention.configs().get(QueueSetup.ENABLE)) || !mayHaveRecords()) {
      return List.of();
    }
    return groups.stream()
        .filter(Lookups::isQueue)
        .map(ListGroupsResponse.ListedGroup::groupId)
        .filter(queue -> mayHaveConfig(queue, QueueSetup.DEAD_LETTERS, topic.name()::equals))
        .map(queue -> "%s may have dead letters of the queue %s".formatted(topic.name(), queue))
        .toList();
  }

  private Stream<ListGroupsResponse.ListedGroup> consumerGroups() {
    return groups.stream()
        .filter(group -> !Lookups.isQueue(group) && !InternalTopic.isOfService(group.groupId()));
  }

  /// True also if the user may not read the queue's configs.
  private boolean mayHaveConfig(String queue, String key, Predicate<String> matches) {
    DescribeConfigsResult described =
        admin.askUnless(
            List.of(ErrorCode.GROUP_AUTHORIZATION_FAILED),
            DescribeConfigsResult.DEFAULT,
            (one, reply) -> one.configs().describe(ConfigAdmin.Resource.group(queue), reply));
    return described.configs().isEmpty()
        || described.configs().stream()
            .anyMatch(
                each ->
                    each.name().equals(key)
                        && each.value() instanceof String value
                        && matches.test(value));
  }

  private boolean mayHaveRecords() {
    return !Lookups.online(topic).equals(topic)
        || !Lookups.offsets(admin, topic, Admin.EARLIEST)
            .equals(Lookups.offsets(admin, topic, Admin.LATEST));
  }

  private boolean hasMemberHere(ListGroupsResponse.ListedGroup group) {
    return !Lookups.isQueue(group)
        && GroupAdmin.hasMembers(group)
        && GroupDescription.of(admin, group.groupId()).members().stream()
            .flatMap(member -> member.parts().stream())
            .anyMatch(partition -> partition.topic().equals(topic.name()));
  }

  private List<String> ofOwner() {
    String name = topic.name();
    String owner;
    if (name.equals(InternalTopic.SCHEMAS)) {
      owner = "the schema registry";
    } else if (InternalTopic.named(name) != null) {
      owner = "the brokers";
    } else if (InternalTopic.isOfService(name)) {
      owner =
          name.startsWith(SqlNames.CATALOG)
              ? "SQL"
              : name.startsWith("_") ? "Iceberg tables or a standby" : "Connect";
    } else {
      return List.of();
    }
    return List.of("%s has the state of %s".formatted(name, owner));
  }

  /// Their descriptions, by group id.
  private Map<String, String> holdsAndQueues() {
    Map<String, String> waiting = new TreeMap<>();
    queues().forEach(queue -> waiting.put(queue, "the queue " + queue));
    retention.holds().forEach(group -> waiting.put(group, "the hold " + group));
    waiting.replace(Holds.tableGroup(topic.name()), "its Iceberg table");
    return waiting;
  }

  private List<String> unfinished(Map<String, String> waiting) {
    if (waiting.isEmpty()) {
      return List.of();
    } else if (!Lookups.online(topic).equals(topic)) {
      return List.of(
          "%s has offline partitions, whose records may be needed by %s"
              .formatted(topic.name(), String.join(", ", waiting.values())));
    }
    return unread(waiting, Lookups.offsets(admin, topic, Admin.LATEST));
  }

  private List<String> unread(Map<String, String> waiting, Map<TopicPartition, Long> ends) {
    List<String> reasons = new ArrayList<>();
    Map<TopicPartition, Long> starts = Lookups.offsets(admin, topic, Admin.EARLIEST);
    waiting.forEach(
        (group, name) -> {
          Map<TopicPartition, Long> offsets = offsets(group);
          long count = 0;
          for (var end : ends.entrySet()) {
            TopicPartition partition = end.getKey();
            long from =
                Math.max(starts.getOrDefault(partition, 0L), offsets.getOrDefault(partition, 0L));
            // The first unread record decides, so the other partitions need no fetch.
            count +=
                count > 0
                    ? Math.max(0, end.getValue() - from)
                    : recordCount(partition, from, end.getValue());
          }
          if (count > 0) {
            reasons.add(
                "%s has not finished up to %s of %s"
                    .formatted(name, Counts.of(count, "record"), topic.name()));
          }
        });
    return reasons;
  }

  /// Markers and aborted transactions are no unread records. A range that is long or can't be read
  /// counts in full.
  private long recordCount(TopicPartition partition, long from, long until) {
    var count = new AtomicInteger();
    // One record tells that a long range is not empty.
    int countMax = until - from > COUNTED_OFFSETS_MAX ? 0 : COUNTED_OFFSETS_MAX;
    try {
      return new TopicScan(admin)
              .range(
                  partition,
                  from,
                  until,
                  Long.MAX_VALUE,
                  (_, _) -> count.incrementAndGet() <= countMax)
          ? count.get()
          : until - from;
    } catch (ToolFailure _) {
      return Math.max(0, until - from);
    }
  }
}
