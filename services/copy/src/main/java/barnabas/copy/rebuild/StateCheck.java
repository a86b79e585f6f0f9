package barnabas.copy.rebuild;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.copy.backup.Manifest;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Report;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.copy.state.GroupOffsets;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.Predecessors;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.StatePart;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks that a rebuilt cluster has stored its own state, before that of its predecessors is
/// deleted. Metadata, groups and schemas are uploaded independently.
record StateCheck(ObjectStore store, Endpoint target, Topology cluster, Report report) {
  /// @return the ids of the predecessors
  List<String> require() throws IOException {
    List<String> predecessors =
        target.clusterConfigs().getOrDefault(Predecessors.KEY, "").lines().toList();
    if (predecessors.isEmpty()) {
      throw new ToolFailure(
          "there is nothing to take over: this cluster was not rebuilt from another one, and nothing shows that its store has another owner");
    }
    // Earlier clusters may have had the same id.
    StoredCluster own =
        StoredCluster.all(store, requireNonNull(cluster.clusterId()), report::note).stream()
            .max(Comparator.comparingLong(each -> each.metadata().timeMs()))
            .filter(each -> each.isInUse() && Predecessors.of(each.image()).equals(predecessors))
            .orElseThrow(() -> notStored("the metadata of a finished rebuild"));
    Map<String, StatePart> copies = own.otherCopies(store, report::note);
    requireOffsets(copies, predecessors);
    requireSchemas(copies.getOrDefault(StateFolder.SCHEMAS, StatePart.DEFAULT));
    return predecessors;
  }

  /// Those that were inherited, and are not deleted since.
  private void requireOffsets(Map<String, StatePart> copies, List<String> predecessors)
      throws IOException {
    List<Manifest.StoredTopic> topics =
        TopicDefinition.of(target, cluster, _ -> true).values().stream()
            .map(each -> new Manifest.StoredTopic(each, List.of()))
            .toList();
    Map<String, Set<TopicPartition>> stored = new HashMap<>();
    StoredCluster.offsets(copies, topics)
        .groups()
        .forEach(each -> stored.put(each.group(), each.offsets().keySet()));
    for (String predecessor : predecessors) {
      for (StoredCluster old : StoredCluster.all(store, predecessor, _ -> {})) {
        for (GroupOffsets group :
            StoredCluster.offsets(old.otherCopies(store, _ -> {}), topics).groups()) {
          Set<TopicPartition> lacking = new HashSet<>(group.offsets().keySet());
          lacking.removeAll(stored.getOrDefault(group.group(), Set.of()));
          if (!lacking.isEmpty()
              && !Collections.disjoint(
                  lacking,
                  GroupOffsets.of(target, group.group(), group.isQueue()).offsets().keySet())) {
            throw notStored("the offsets of group " + group.group());
          }
        }
      }
    }
  }

  private void requireSchemas(StatePart copy) {
    if (StoredCluster.endOffset(copy) < schemasEnd(target, cluster)) {
      throw notStored("its schemas");
    }
  }

  /// The end offset of the registry's topic; 0 if there is none.
  static long schemasEnd(Endpoint target, Topology cluster) {
    var partition = new TopicPartition(InternalTopic.SCHEMAS, 0);
    return cluster.topic(partition.topic()) == null ? 0 : target.offsetAt(partition, Admin.LATEST);
  }

  private static ToolFailure notStored(String what) {
    return Cause.STATE_NOT_STORED.failure("this cluster has not stored %s yet", what);
  }
}
