package barnabas.admin.deletion;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.offsets.GroupDescription;
import barnabas.admin.records.Retention;
import barnabas.client.Admin;
import barnabas.client.ConfigAdmin;
import barnabas.client.GroupAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Holds;
import barnabas.wire.DescribeConfigsResponse.DescribeConfigsResult;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Names the services, holds, queues and groups that read a topic, as far as the user may see them.
/// Owned by one command or request.
public final class TopicReaders {
  final Topology.Topic topic;
  final Retention retention;
  final ReaderLookups lookups;

  public TopicReaders(BlockingAdmin admin, Topology.Topic topic) {
    this(admin, topic, new GroupListing(admin));
  }

  TopicReaders(BlockingAdmin admin, Topology.Topic topic, GroupListing groups) {
    this(new ReaderLookups(admin, groups, List.of(topic)), topic);
  }

  TopicReaders(ReaderLookups lookups, Topology.Topic topic) {
    this.lookups = lookups;
    this.topic = topic;
    this.retention =
        requireNonNullElse(lookups.retention(topic.name()), new Retention(topic.name(), Map.of()));
  }

  /// The reason why readers may be unknown; empty if the user may read the topic's configs, which
  /// name its holds and its Iceberg table.
  public List<String> ofUnknownConfigs() {
    return lookups.retention(topic.name()) == null
        ? List.of("can't read the configs of " + topic.name())
        : List.of();
  }

  /// The groups and services, other than this group, that would get a new record.
  public SortedSet<String> otherThan(String group) {
    SortedSet<String> readers = new TreeSet<>();
    services().forEach(reader -> readers.add(reader.name()));
    Stream.concat(
            retention.holds().stream(),
            lookups.groups.stream()
                .filter(each -> !offsets(each.groupId()).isEmpty() || hasMemberHere(each))
                .map(ListGroupsResponse.ListedGroup::groupId))
        .filter(id -> !id.equals(group) && !InternalTopic.isOfService(id))
        .forEach(id -> readers.add("the group " + id));
    return readers;
  }

  /// The queues that have read the topic.
  List<String> queues() {
    return lookups.groups.stream()
        .filter(Lookups::isQueue)
        .map(ListGroupsResponse.ListedGroup::groupId)
        .filter(id -> !offsets(id).isEmpty())
        .toList();
  }

  /// Where a group or a queue continues in the topic's partitions.
  Map<TopicPartition, Long> offsets(String group) {
    Map<TopicPartition, Long> offsets = new TreeMap<>(lookups.groups.offsets(group));
    offsets.keySet().removeIf(partition -> !partition.topic().equals(topic.name()));
    return offsets;
  }

  List<ServiceReaders.Reader> services() {
    return lookups.services.of(retention);
  }

  /// Their descriptions, by group id.
  Map<String, String> holdsAndQueues() {
    Map<String, String> waiting = new TreeMap<>();
    queues().forEach(queue -> waiting.put(queue, "the queue " + queue));
    retention.holds().forEach(group -> waiting.put(group, "the hold " + group));
    waiting.replace(Holds.tableGroup(topic.name()), "its Iceberg table");
    return waiting;
  }

  Stream<ListGroupsResponse.ListedGroup> consumerGroups() {
    return lookups.groups.stream()
        .filter(group -> !Lookups.isQueue(group) && !InternalTopic.isOfService(group.groupId()));
  }

  /// True also if the user may not read the queue's configs.
  boolean mayHaveConfig(String queue, String key, Predicate<String> matches) {
    DescribeConfigsResult described =
        lookups.admin.askUnless(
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

  boolean mayHaveRecords() {
    return !Lookups.online(topic).equals(topic)
        || !lookups
            .offsets(topic.name(), Admin.EARLIEST)
            .equals(lookups.offsets(topic.name(), Admin.LATEST));
  }

  boolean hasMemberHere(ListGroupsResponse.ListedGroup group) {
    return !Lookups.isQueue(group)
        && GroupAdmin.hasMembers(group)
        && GroupDescription.of(lookups.admin, group.groupId()).members().stream()
            .flatMap(member -> member.parts().stream())
            .anyMatch(partition -> partition.topic().equals(topic.name()));
  }
}
