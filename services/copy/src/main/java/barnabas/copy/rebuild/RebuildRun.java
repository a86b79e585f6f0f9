package barnabas.copy.rebuild;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.Retention;
import barnabas.admin.text.ToolFailure;
import barnabas.client.CopyAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.copy.backup.GroupRestore;
import barnabas.copy.backup.SettingsRestore;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.state.ExpiredRecords;
import barnabas.copy.state.KeptGroups;
import barnabas.copy.state.Settings;
import barnabas.copy.state.TargetTopics;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.TierConfigs;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.StatePart;
import barnabas.wire.Uuid;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Fills an empty cluster by a [RebuildPlan]. As in a restore, the topics refuse producers until
/// all else is done, so that the same command continues after an interruption.
public record RebuildRun(
    ObjectStore store, Endpoint target, RebuildPlan plan, TargetTopics topics, Report report) {
  /// The `import.source` of unfinished topics.
  static final String SOURCE = "rebuild";

  /// @return false if an earlier run has done everything
  public boolean run(KeptGroups kept, ExpiredRecords expired, boolean startsConnect)
      throws IOException {
    Topology cluster = target.describe();
    SortedMap<String, TopicDefinition> existing =
        topics.find(name -> InternalTopic.named(name) == null);
    SortedMap<String, String> brokerConfigs = target.brokerConfigs();
    check(cluster, existing);
    var settings = new SettingsRestore(target, plan.cluster().settings(), report);
    List<String> closed =
        existing.values().stream()
            .filter(each -> each.importSource().equals(SOURCE))
            .map(TopicDefinition::name)
            .toList();
    // Once a topic is open, clients may have moved their offsets.
    boolean fills = closed.size() == existing.size();
    if (fills) {
      brokerConfigs.putAll(settings.settings().brokerConfigs());
      brokerConfigs.putAll(target.clusterConfigs());
      var defaults = new Configs(ConfigCatalogue.load(), 0, brokerConfigs);
      List<String> unlimited =
          expired.topicsToKeep(plan.topics().keySet(), name -> hasExpired(name, defaults), report);
      settings.setConfigs(key -> !SettingsRestore.SERVICE_KEYS.contains(key));
      createTopics(defaults, unlimited, target.brokerCount());
      restoreSchemas();
      restoreGroups(settings.settings(), kept);
      settings.restore();
      closed = List.copyOf(plan.topics().keySet());
    }
    closed.forEach(topics::finish);
    if (startsConnect) {
      settings.setConfigs("connect.plugins"::equals);
    }
    return fills || !closed.isEmpty();
  }

  private void check(Topology cluster, Map<String, TopicDefinition> existing) throws IOException {
    List<String> others =
        existing.values().stream()
            .filter(
                each ->
                    !(plan.topics().get(each.name()) instanceof RemoteTopics.Found found
                        && found.definition().id().equals(each.id())))
            .map(TopicDefinition::name)
            .toList();
    if (predecessors().contains(cluster.clusterId())) {
      throw new ToolFailure(
          "the running cluster has the stored one's id; start an empty cluster with another cluster.id");
    } else if (!others.isEmpty()) {
      throw new ToolFailure("the running cluster must be empty, but has " + Names.list(others));
    } else if (existing.isEmpty() && target.clusterConfigs().containsKey(Predecessors.KEY)) {
      // A reused topic id could meet the folders and manifests of the deleted topic.
      throw new ToolFailure("the running cluster was rebuilt before; start a new one");
    }
    String id = requireNonNull(cluster.clusterId());
    Set<Uuid> folders = new HashSet<>(RemoteTopics.idsUnder(store, id));
    for (RemoteTopics.Found each : plan.topics().values()) {
      TopicDefinition topic = each.definition();
      if (folders.contains(topic.topicId()) && !existing.containsKey(topic.name())) {
        throw new ToolFailure(
            "an earlier cluster with the id %s has left objects of %s in the store; start an empty cluster with a new cluster.id, or delete the folder %s/ there"
                .formatted(id, topic.name(), id));
      }
    }
  }

  private boolean hasExpired(String name, Configs defaults) {
    RemoteTopics.Found found = requireNonNull(plan.topics().get(name));
    Map<String, String> own = configsOf(found.definition(), defaults);
    var retention =
        new Retention(
            name,
            Map.of(
                Retention.MS,
                defaults.topic(ClusterImage.EMPTY, own, Retention.MS),
                Retention.POLICY,
                defaults.topic(ClusterImage.EMPTY, own, Retention.POLICY)));
    long nowMs = target.wallMs();
    return found.logs().stream().anyMatch(log -> retention.isExpired(log.oldestMs(), nowMs));
  }

  /// @param unlimited the topics that keep their expired records
  private void createTopics(Configs defaults, List<String> unlimited, int brokers) {
    Map<String, TopicDefinition> created = new TreeMap<>();
    for (RemoteTopics.Found found : plan.topics().values()) {
      TopicDefinition topic = found.definition();
      if (unlimited.contains(topic.name())) {
        topic = topic.changed(topic.name(), ExpiredRecords.KEEPING);
      }
      found.adopt(
          target,
          predecessors(),
          topics.replicationFactorOf(topic, brokers),
          plan.cluster().image().nextProducerId(),
          configsOf(topic, defaults));
      created.put(topic.name(), topic);
    }
    topics.awaitCreated(created);
  }

  /// Adds the old brokers' defaults where the new ones differ: their retention could delete
  /// history.
  private Map<String, String> configsOf(TopicDefinition topic, Configs defaults) {
    var former =
        new Configs(defaults.catalogue(), 0, plan.cluster().image().configs(StateFolder.DEFAULTS));
    SortedMap<String, String> configs = new TreeMap<>(topic.configs());
    for (String key : defaults.catalogue().topicKeys().keySet()) {
      if (TopicDefinition.INHERITED_KEYS.contains(key)) {
        String value = former.topic(ClusterImage.EMPTY, configs, key);
        if (!value.equals(defaults.topic(ClusterImage.EMPTY, configs, key))) {
          configs.put(key, value);
        }
      }
    }
    var tier = new TierConfigs(defaults, ClusterImage.EMPTY, configs);
    if (tier.isEnabled()) {
      configs.putAll(tier.correctedLimits());
      if (tier.hasPolicy("compact") && !tier.isCopying()) {
        configs.remove("remote.log.copy.disable");
        report.note(topic.name() + " is compacted, so it uploads its records again");
      }
    }
    configs.put(TopicSettings.IMPORT_SOURCE, SOURCE);
    return configs;
  }

  private void restoreSchemas() {
    if (plan.copies().get(StateFolder.SCHEMAS) instanceof StatePart copy) {
      TopicDefinition topic = requireNonNull(plan.topics().get(InternalTopic.SCHEMAS)).definition();
      for (ByteBuffer piece : StoredCluster.pieces(copy)) {
        target.append(
            Map.of(
                topic.partitions().getFirst(),
                new CopyAdmin.Batches(topic.topicId(), 0, 0, piece)));
      }
    }
  }

  private void restoreGroups(Settings settings, KeptGroups kept) {
    report.note("waiting for the leaders, whose " + TierConfigs.URL + " must name this store");
    Map<TopicPartition, Long> ends;
    try {
      ends = target.endOffsets(plan.logs().keySet());
    } catch (ToolFailure unavailable) {
      throw new ToolFailure(
          unavailable.code(),
          unavailable.getMessage()
              + "; check that the brokers' "
              + TierConfigs.URL
              + " names this store, and run the command again");
    }
    new GroupRestore(target, plan.offsets(), ends, false, report).run(settings, kept, true);
  }

  private List<String> predecessors() {
    return Predecessors.ofCopy(plan.cluster().clusterId(), plan.cluster().image());
  }
}
