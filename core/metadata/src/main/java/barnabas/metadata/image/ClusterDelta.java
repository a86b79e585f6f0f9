package barnabas.metadata.image;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.schema.BrokerRegistered;
import barnabas.metadata.schema.BrokerRemoved;
import barnabas.metadata.schema.BrokerStateSet;
import barnabas.metadata.schema.ConfigSet;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.ImplicitHoldSet;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.RemotePointerSet;
import barnabas.metadata.schema.TopicCreated;
import barnabas.metadata.schema.TopicDeleted;
import barnabas.wire.Uuid;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// The difference between two consecutive metadata images, so that listeners need not compare them.
///
/// @param index the log entry that produced `after`
/// @param createdTopics as they are in `after`; all their partitions are in `changedPartitions` too
/// @param deletedTopics as they were in `before`; no partition of theirs is in `changedPartitions`
/// @param changedPartitions new ones, and those whose state or remote pointer changed
/// @param changedConfigs resources whose configs changed, also by a new default of
///   `min.insync.replicas` or by a change of a topic's [ImplicitHolds]; deleted topics are not
///   among them. A new mark, which may follow each other change, does not count
/// @param changedBrokers those that were registered, fenced, unfenced or removed
public record ClusterDelta(
    long index,
    ClusterImage before,
    ClusterImage after,
    List<Topic> createdTopics,
    List<Topic> deletedTopics,
    List<PartitionId> changedPartitions,
    List<ConfigResource> changedConfigs,
    List<Integer> changedBrokers) {

  /// The change from the empty image to `after`: the first delta that any listener receives.
  public static ClusterDelta whole(long index, ClusterImage after) {
    return new ClusterDelta(
        index,
        ClusterImage.EMPTY,
        after,
        List.copyOf(after.topics().values()),
        List.of(),
        new AllPartitions(after),
        List.copyOf(after.configs().keySet()),
        List.copyOf(after.brokers().keySet()));
  }

  /// Whether topics or partitions were created or deleted, rather than changed their replicas or
  /// leaders.
  public boolean addsOrRemovesPartitions() {
    return !deletedTopics.isEmpty() || before.partitionCount() != after.partitionCount();
  }

  /// The change that these events made.
  public static ClusterDelta of(
      long index, ClusterImage before, ClusterImage after, List<? extends Event> events) {
    Touched touched = new Touched();
    events.forEach(event -> touched.event(event, after));
    return of(index, before, after, touched);
  }

  /// The difference of two images, where a snapshot has replaced the events between them.
  static ClusterDelta between(long index, ClusterImage before, ClusterImage after) {
    Touched touched = new Touched();
    touched.difference(before, after);
    return of(index, before, after, touched);
  }

  private static ClusterDelta of(
      long index, ClusterImage before, ClusterImage after, Touched touched) {
    touched.defaults(before, after);
    List<Topic> created = new ArrayList<>();
    List<Topic> deleted = new ArrayList<>();
    for (Uuid id : touched.topics) {
      Topic was = before.topic(id);
      Topic is = after.topic(id);
      if (was == null && is != null) {
        created.add(is);
      } else if (was != null && is == null) {
        deleted.add(was);
      }
    }
    var partitions = new PartitionLookup(after);
    return new ClusterDelta(
        index,
        before,
        after,
        List.copyOf(created),
        List.copyOf(deleted),
        touched.partitions.stream().filter(id -> partitions.partition(id) != null).toList(),
        touched.configs.stream().filter(resource -> stands(after, resource)).toList(),
        List.copyOf(touched.brokers));
  }

  private static boolean stands(ClusterImage image, ConfigResource resource) {
    return switch (resource.kind()) {
      case TOPIC -> image.topic(resource.name()) != null;
      case BROKER, GROUP, CLIENT_METRICS -> true;
    };
  }

  /// The ids of an image's partitions, by topic name and index. They are created on demand.
  private static final class AllPartitions extends AbstractList<PartitionId> {
    private final List<Topic> topics = new ArrayList<>();

    /// The position of each topic's first partition, and then the size.
    private final int[] starts;

    AllPartitions(ClusterImage image) {
      starts = new int[image.topics().size() + 1];
      for (Topic topic : image.topics().values()) {
        if (!topic.partitions().isEmpty()) {
          starts[topics.size() + 1] = size() + topic.partitions().size();
          topics.add(topic);
        }
      }
    }

    @Override
    public PartitionId get(int position) {
      int found =
          Arrays.binarySearch(starts, 0, topics.size(), Objects.checkIndex(position, size()));
      int topic = found >= 0 ? found : -found - 2;
      return new PartitionId(topics.get(topic).id(), position - starts[topic]);
    }

    @Override
    public int size() {
      return starts[topics.size()];
    }
  }

  /// Collects the objects that a list of events changes.
  private static final class Touched {
    private final Set<Uuid> topics = new LinkedHashSet<>();
    private final Set<PartitionId> partitions = new LinkedHashSet<>();
    private final Set<ConfigResource> configs = new TreeSet<>();
    private final Set<Integer> brokers = new TreeSet<>();

    /// No `switch` over the sealed type, as in [ImageBuilder#apply]. Events that are not here
    /// change nothing that a delta lists.
    void event(Event event, ClusterImage after) {
      if (event instanceof PartitionSet set) {
        partitions.add(new PartitionId(set.topicId(), set.index()));
      } else if (event instanceof TopicCreated created) {
        topics.add(created.topicId());
      } else if (event instanceof TopicDeleted deleted) {
        topics.add(deleted.topicId());
      } else if (event instanceof BrokerRegistered registered) {
        brokers.add(registered.brokerId());
        if (registered.leadsAnew()) {
          partitions.addAll(after.select(each -> each.leader() == registered.brokerId()));
        }
      } else if (event instanceof BrokerRemoved removed) {
        brokers.add(removed.brokerId());
      } else if (event instanceof ConfigSet set) {
        ConfigResource.Kind kind = ConfigResource.Kind.of(set.resourceType());
        if (kind != null && !set.key().equals(Configs.BACKUP_MARKS)) {
          configs.add(new ConfigResource(kind, set.resourceName()));
        }
      } else if (event instanceof BrokerStateSet set) {
        brokers.add(set.brokerId());
      } else if (event instanceof RemotePointerSet set) {
        partitions.add(new PartitionId(set.topicId(), set.index()));
      } else if (event instanceof ImplicitHoldSet set
          && after.topic(set.topicId()) instanceof Topic topic) {
        configs.add(ConfigResource.topic(topic.name()));
      }
    }

    void difference(ClusterImage before, ClusterImage after) {
      before.topics().values().forEach(topic -> topics.add(topic.id()));
      for (Topic topic : after.topics().values()) {
        topics.add(topic.id());
        Topic was = before.topic(topic.id());
        Iterator<PartitionState> earlier =
            was == null ? Collections.emptyIterator() : was.partitions().iterator();
        int index = 0;
        for (PartitionState partition : topic.partitions()) {
          var id = new PartitionId(topic.id(), index);
          if (!earlier.hasNext()
              || !partition.equals(earlier.next())
              || !before.remoteLogs().pointer(id).equals(after.remoteLogs().pointer(id))) {
            partitions.add(id);
          }
          index++;
        }
      }
      differing(before.configs(), after.configs(), configs);
      for (Topic topic : after.topics().values()) {
        if (!before.implicitHolds().of(topic.id()).equals(after.implicitHolds().of(topic.id()))) {
          configs.add(ConfigResource.topic(topic.name()));
        }
      }
      differing(before.brokers(), after.brokers(), brokers);
    }

    private static <K> void differing(Map<K, ?> before, Map<K, ?> after, Set<K> keys) {
      keys.addAll(before.keySet());
      keys.addAll(after.keySet());
      keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
    }

    /// Adds what [MinIsr] or the ownership of the remote store affects, although none of its own
    /// configs changed.
    void defaults(ClusterImage before, ClusterImage after) {
      if (MinIsr.ofBrokers(before) != MinIsr.ofBrokers(after)
          || before.remoteLogs().tiers().isRefused() != after.remoteLogs().tiers().isRefused()) {
        configs.add(ConfigResource.ALL_BROKERS);
      }
      for (InternalTopic internal : InternalTopic.values()) {
        String name = internal.topicName();
        if (before.topic(name) != null && MinIsr.of(before, name) != MinIsr.of(after, name)) {
          configs.add(ConfigResource.topic(name));
        }
      }
    }
  }
}
