package barnabas.metadata.image;

import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.schema.AclSet;
import barnabas.metadata.schema.BrokerStateSet;
import barnabas.metadata.schema.ConfigSet;
import barnabas.metadata.schema.Event;
import barnabas.metadata.schema.FeatureSet;
import barnabas.metadata.schema.ImplicitHoldSet;
import barnabas.metadata.schema.LastGroupsSet;
import barnabas.metadata.schema.OwnershipSet;
import barnabas.metadata.schema.PartitionSet;
import barnabas.metadata.schema.RemotePointerSet;
import barnabas.metadata.schema.RemoteTopicDeleted;
import barnabas.metadata.schema.ScramCredentialSet;
import barnabas.metadata.schema.TokenRemoved;
import barnabas.metadata.schema.TokenSet;
import barnabas.metadata.schema.UsersBegun;
import barnabas.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster's feature flags (KIP-584). Each feature has a range of levels that this release
/// supports, and one finalized level.
public final class Features {

  /// The metadata version that tools read as the cluster's version: that of Apache Kafka 4.4.
  public static final String METADATA_VERSION = "metadata.version";

  /// Level 1: consumer groups of KIP-848.
  public static final String GROUP_VERSION = "group.version";

  /// Level 2: each transaction raises its producer's epoch, and partitions join it implicitly
  /// (KIP-890). Clients choose their protocol by it.
  public static final String TRANSACTION_VERSION = "transaction.version";

  /// Level 1: share groups (KIP-932). Level 2: their dead-letter topics (KIP-1191).
  public static final String SHARE_VERSION = "share.version";

  /// Level 1: streams groups (KIP-1071).
  public static final String STREAMS_VERSION = "streams.version";

  /// The feature that gates Barnabas's stored formats and its messages between nodes. Level 1:
  /// brokers are fenced. Level 2: replicas move. Level 3: ACLs and SCRAM users. Level 4: SQL of
  /// language version 2 with fail-over, dynamic TLS and SASL configs, and the schema registry.
  /// Level 5: automatic balancing and unloaded logs. Level 6: elections by the ends of logs. Level
  /// 7: stores have owners. Level 8: leaders decide on holds. It is never lowered.
  public static final String BARNABAS_VERSION = "barnabas.version";

  /// The level of [#BARNABAS_VERSION] from which replicas move between brokers and directories.
  public static final short MOVES_LEVEL = 2;

  /// The level of [#BARNABAS_VERSION] from which the metadata has ACLs and SCRAM users.
  public static final short SECURITY_LEVEL = 3;

  /// The level of [#BARNABAS_VERSION] from which the SQL server stores language version 2.
  public static final short SQL_LANGUAGE_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which every broker runs a SQL server, and checkpoints
  /// are replicated.
  public static final short SQL_FAILOVER_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which SQL stores language version 4, has its checkpoints
  /// in topics on a single broker too, and resumes from restored ones.
  public static final short SQL_LEVEL = 6;

  /// The level of [#BARNABAS_VERSION] from which brokers have dynamic configs of TLS, SASL and
  /// single listeners, and unknown ones.
  public static final short DYNAMIC_CONFIGS_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which all brokers announce their cluster's recoveries.
  public static final short RECOVERY_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which the metadata has delegation tokens.
  public static final short TOKENS_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which there are subscriptions to client metrics.
  public static final short TELEMETRY_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which topics have the configs of the schema registry.
  public static final short SCHEMAS_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which the registry stores schemas that release 0.3
  /// cannot parse.
  public static final short SCHEMA_SYNTAX_LEVEL = 6;

  /// The level of [#BARNABAS_VERSION] from which the metadata has the groups of users' last logins.
  public static final short LAST_GROUPS_LEVEL = 7;

  /// The level of [#BARNABAS_VERSION] from which groups may be of other types than classic and
  /// consumer, and have their configs.
  public static final short GROUP_TYPES_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which topics are imported, and all markers of a
  /// transaction have the same timestamp, which backups need.
  public static final short IMPORT_LEVEL = 4;

  /// The level of [#BARNABAS_VERSION] from which copied topics have the config `import.former.ids`.
  public static final short FORMER_IDS_LEVEL = 6;

  /// The level of [#BARNABAS_VERSION] from which brokers ask each other for their load, and have
  /// the dynamic configs of balancing and of their limits on replicas.
  public static final short BALANCE_LEVEL = 5;

  /// The level of [#BARNABAS_VERSION] from which log directories have unloaded and small logs.
  public static final short UNLOADING_LEVEL = 5;

  /// The level of [#BARNABAS_VERSION] from which elections compare the logs of replicas that may
  /// have lost records.
  public static final short LOG_ENDS_LEVEL = 6;

  /// The level of [#BARNABAS_VERSION] from which a backlog in the journal may grow and outlast a
  /// stop.
  public static final short BACKLOG_LEVEL = 8;

  /// The level of [#BARNABAS_VERSION] from which topics may be tiered.
  public static final short TIERING_LEVEL = 6;

  /// From this level on, every controller applies the topic rules.
  public static final short TOPIC_RULES_LEVEL = 6;

  /// Topics may have the configs of Iceberg tables.
  public static final short TABLES_LEVEL = 6;

  /// From this level on, only the owner of a store changes it; see [Ownership].
  public static final short OWNERSHIP_LEVEL = 7;

  /// Share groups may have the configs of KIP-1395.
  public static final short RELEASE_BACKOFF_LEVEL = 7;

  /// From this level on, topics may have [Holds]. A broker of an earlier release would ignore them.
  public static final short HOLDS_LEVEL = 7;

  /// From this level on, the metadata has the time of the last backup.
  public static final short BACKUP_AGE_LEVEL = 7;

  /// From this level on, a cluster may have a [StandbyState].
  public static final short STANDBY_LEVEL = 7;

  /// From this level on, SQL stores language version 5.
  public static final short SQL_LITERALS_LEVEL = 7;

  /// From this level on, SQL stores language version 6.
  public static final short SQL_NULLS_LEVEL = 8;

  /// From this level on, only leaders decide on [Holds], and queues hold their topics.
  public static final short LEADER_HOLDS_LEVEL = 8;

  /// From this level on, a promotion may leave partitions pending. An earlier release would open
  /// them to producers.
  public static final short PENDING_PARTITIONS_LEVEL = 8;

  /// The highest level of [#BARNABAS_VERSION] that this release supports.
  public static final short HIGHEST_LEVEL = LEADER_HOLDS_LEVEL;

  /// The features that need [#GROUP_TYPES_LEVEL], and are enabled with it.
  private static final List<Feature> GROUP_TYPES =
      List.of(
          new Feature(SHARE_VERSION, (short) 0, (short) 2),
          new Feature(STREAMS_VERSION, (short) 0, (short) 1));

  /// A key of [Configs#fixed] for tests: the highest level of [#BARNABAS_VERSION] that the node
  /// admits to know, so that it plays an earlier release.
  public static final String LEVEL_MAX_KEY = "barnabas.version.max";

  /// The features that are fully implemented here, by name. Clients rely on what is advertised.
  public static final List<Feature> SUPPORTED = upTo(HIGHEST_LEVEL);

  private Features() {}

  /// A feature and the levels that this release knows.
  ///
  /// @param lowest 0 if the cluster can do without it
  public record Feature(String name, short lowest, short highest) {}

  /// The feature of that name, or null.
  public static @Nullable Feature of(String name) {
    for (Feature feature : SUPPORTED) {
      if (feature.name().equals(name)) {
        return feature;
      }
    }
    return null;
  }

  /// The level at which a feature is finalized, 0 if it is not.
  public static short level(ClusterImage image, String name) {
    Short level = image.features().get(name);
    if (level != null) {
      return level;
    }
    Feature feature = of(name);
    return feature == null ? 0 : feature.lowest();
  }

  /// The levels that a node with this configuration supports.
  public static List<Feature> supported(Configs configs) {
    String levelMax = configs.fixed().get(LEVEL_MAX_KEY);
    return levelMax == null ? SUPPORTED : upTo(Short.parseShort(levelMax));
  }

  /// The highest level of [#BARNABAS_VERSION] among these features.
  public static short highestLevel(List<Feature> supported) {
    for (Feature feature : supported) {
      if (feature.name().equals(BARNABAS_VERSION)) {
        return feature.highest();
      }
    }
    return 0;
  }

  /// The error message for a release that does not support the cluster's level of
  /// [#BARNABAS_VERSION].
  public static String tooOld(String release, short level) {
    return "%s is too old: the cluster is at level %d of %s"
        .formatted(release, level, BARNABAS_VERSION);
  }

  /// The levels that a release supports, given its highest level of [#BARNABAS_VERSION].
  public static List<Feature> upTo(short levelMax) {
    List<Feature> features = new ArrayList<>();
    features.add(new Feature(METADATA_VERSION, (short) 33, (short) 33));
    features.add(new Feature(GROUP_VERSION, (short) 0, (short) 1));
    features.add(new Feature(TRANSACTION_VERSION, (short) 0, (short) 2));
    features.add(new Feature(BARNABAS_VERSION, (short) 0, levelMax));
    if (levelMax >= GROUP_TYPES_LEVEL) {
      features.addAll(GROUP_TYPES);
    }
    return List.copyOf(features);
  }

  /// The events that set a feature's level, and enable the features that come with that level.
  public static List<Event> set(ClusterImage image, String name, short level) {
    List<Event> events = new ArrayList<>();
    events.add(new FeatureSet(name, level));
    if (name.equals(BARNABAS_VERSION)
        && level >= GROUP_TYPES_LEVEL
        && !reached(image, GROUP_TYPES_LEVEL)) {
      for (Feature feature : GROUP_TYPES) {
        events.add(new FeatureSet(feature.name(), feature.highest()));
      }
    }
    return events;
  }

  /// Whether a feature can be enabled only at a higher level of [#BARNABAS_VERSION].
  public static boolean awaitsFinalize(ClusterImage image, Feature feature) {
    return !reached(image, GROUP_TYPES_LEVEL)
        && GROUP_TYPES.stream().anyMatch(each -> each.name().equals(feature.name()));
  }

  /// Whether the cluster is at this level of [#BARNABAS_VERSION], or above.
  public static boolean reached(ClusterImage image, short level) {
    return level(image, BARNABAS_VERSION) >= level;
  }

  /// Rejects an operation that needs a level of [#BARNABAS_VERSION] that the cluster has not
  /// reached.
  ///
  /// @param what begins the message, such as "Moving replicas"
  public static Verdict check(ClusterImage image, short level, String what) {
    return reached(image, level)
        ? Verdict.NONE
        : Verdict.of(
            ErrorCode.UNSUPPORTED_VERSION,
            "%s needs level %d of %s. When all nodes are upgraded, run: barnabas cluster finalize",
            what,
            level,
            BARNABAS_VERSION);
  }

  /// The finalized features with their levels.
  public static SortedMap<String, Short> finalized(ClusterImage image) {
    SortedMap<String, Short> levels = new TreeMap<>(image.features());
    for (Feature feature : SUPPORTED) {
      if (feature.lowest() > 0) {
        levels.putIfAbsent(feature.name(), feature.lowest());
      }
    }
    return levels;
  }

  /// Whether a node that supports these features can work at a level.
  public static boolean knows(List<Feature> supported, String name, short level) {
    for (Feature feature : supported) {
      if (feature.name().equals(name)) {
        return feature.lowest() <= level && level <= feature.highest();
      }
    }
    return level == 0;
  }

  /// Asserts that every node of the cluster can read these events.
  public static void requireReadable(ClusterImage image, List<Event> events) {
    short level = level(image, BARNABAS_VERSION);
    for (Event event : events) {
      if (levelNeeded(event) > level) {
        throw new IllegalStateException(
            event + " needs level " + levelNeeded(event) + " of " + BARNABAS_VERSION);
      }
    }
  }

  private static int levelNeeded(Event event) {
    if (event instanceof PartitionSet set && !set.logReports().isEmpty()) {
      return LOG_ENDS_LEVEL;
    }
    if (event instanceof PartitionSet set && !set.target().isEmpty()) {
      return MOVES_LEVEL;
    }
    if (event instanceof OwnershipSet) {
      return OWNERSHIP_LEVEL;
    }
    if (event instanceof RemotePointerSet || event instanceof RemoteTopicDeleted) {
      return TIERING_LEVEL;
    }
    if (event instanceof TokenSet || event instanceof TokenRemoved) {
      return TOKENS_LEVEL;
    }
    if (event instanceof ConfigSet set
        && set.resourceType() == ConfigResource.Kind.CLIENT_METRICS.code()) {
      return TELEMETRY_LEVEL;
    }
    if (event instanceof ImplicitHoldSet) {
      return LEADER_HOLDS_LEVEL;
    }
    if (event instanceof LastGroupsSet) {
      return LAST_GROUPS_LEVEL;
    }
    if (event instanceof AclSet
        || event instanceof ScramCredentialSet
        || event instanceof UsersBegun) {
      return SECURITY_LEVEL;
    }
    return event instanceof BrokerStateSet ? 1 : 0;
  }

  /// The initial levels of a new cluster: the highest that its nodes support.
  public static List<Event> ofNewCluster(List<Feature> supported) {
    List<Event> events = new ArrayList<>();
    for (Feature feature : supported) {
      events.add(new FeatureSet(feature.name(), feature.highest()));
    }
    return events;
  }
}
