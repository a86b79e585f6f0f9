package barnabas.admin.deletion;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.offsets.OffsetPlan;
import barnabas.client.QueueSetup;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.metadata.config.InternalTopic;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.SqlNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the reasons not to delete a topic, its first records, or its readers' positions. Owned by
/// one command or request.
public final class DeletionChecks {
  private final TopicReaders readers;
  private final Topology.Topic topic;
  private final UnreadRecords unread;

  public DeletionChecks(BlockingAdmin admin, Topology.Topic topic) {
    this(new TopicReaders(admin, topic));
  }

  DeletionChecks(TopicReaders readers) {
    this.readers = readers;
    this.topic = readers.topic;
    this.unread = new UnreadRecords(readers);
  }

  /// For several topics, which share their requests.
  public static Stream<DeletionChecks> of(BlockingAdmin admin, Stream<Topology.Topic> topics) {
    return new ReaderLookups(admin, new GroupListing(admin), topics.toList())
        .readers()
        .map(DeletionChecks::new);
  }

  /// [#againstForgetting] in all topics in which these groups or queues have offsets.
  public static List<String> againstGroupDeletion(BlockingAdmin admin, String... ids) {
    var groups = new GroupListing(admin);
    List<String> names =
        Stream.of(ids)
            .flatMap(id -> groups.offsets(id).keySet().stream())
            .map(TopicPartition::topic)
            .distinct()
            .toList();
    List<TopicReaders> all =
        new ReaderLookups(admin, groups, Lookups.topics(admin, names)).readers().toList();
    return Stream.of(ids)
        .flatMap(
            id ->
                all.stream()
                    .filter(each -> !each.offsets(id).isEmpty())
                    .flatMap(each -> new DeletionChecks(each).againstForgetting(id).stream()))
        .distinct()
        .toList();
  }

  /// The reasons not to delete the topic; empty if there are none.
  public List<String> againstDeletion() {
    List<String> reasons = new ArrayList<>(ofOwner());
    reasons.addAll(readers.ofUnknownConfigs());
    reasons.addAll(ofDeadLetters());
    readers
        .services()
        .forEach(reader -> reasons.add("%s is used by %s".formatted(topic.name(), reader.name())));
    reasons.addAll(unread.all(readers.holdsAndQueues()));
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
    Map<String, String> waiting = readers.holdsAndQueues();
    for (ServiceReaders.Reader reader : readers.services()) {
      // A query also names the topic that it writes, but has no offsets there.
      if (reader.group() instanceof String group
          && (!group.startsWith(SqlNames.GROUP_PREFIX) || !readers.offsets(group).isEmpty())) {
        waiting.put(group, reader.name());
      }
    }
    return Stream.of(ofOwner(), readers.ofUnknownConfigs(), unread.before(waiting, starts))
        .flatMap(List::stream)
        .toList();
  }

  /// The reasons not to delete a group's offsets in the topic; empty if there are none.
  public List<String> againstForgetting(String group) {
    if (readers.lookups.groups.isQueue(group) && !readers.offsets(group).isEmpty()) {
      return unread.all(Map.of(group, "the queue " + group));
    } else if (!readers.ofUnknownConfigs().isEmpty()) {
      return readers.ofUnknownConfigs();
    }
    return Stream.concat(
            readers.services().stream()
                .filter(reader -> group.equals(reader.group()))
                .map(ServiceReaders.Reader::name),
            readers.retention.holds().stream().filter(group::equals).map(id -> "the hold " + id))
        .limit(1)
        .map(name -> "%s would lose its position in %s".formatted(name, topic.name()))
        .toList();
  }

  /// The reasons not to end these holds. A queue holds without being named.
  List<String> againstRelease(List<String> holds) {
    Map<String, String> waiting = readers.holdsAndQueues();
    waiting.keySet().retainAll(holds);
    readers.queues().forEach(waiting::remove);
    return unread.all(waiting);
  }

  private List<String> ofDeadLetters() {
    if (!Boolean.parseBoolean(readers.retention.configs().get(QueueSetup.ENABLE))
        || !readers.mayHaveRecords()) {
      return List.of();
    }
    return readers.lookups.groups.stream()
        .filter(Lookups::isQueue)
        .map(ListGroupsResponse.ListedGroup::groupId)
        .filter(
            queue -> readers.mayHaveConfig(queue, QueueSetup.DEAD_LETTERS, topic.name()::equals))
        .map(queue -> "%s may have dead letters of the queue %s".formatted(topic.name(), queue))
        .toList();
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
              : name.startsWith("_") ? "Iceberg tables, a standby or copies of topics" : "Connect";
    } else {
      return List.of();
    }
    return List.of("%s has the state of %s".formatted(name, owner));
  }
}
