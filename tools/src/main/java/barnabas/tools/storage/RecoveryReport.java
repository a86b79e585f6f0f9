package barnabas.tools.storage;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.log.file.LogId;
import barnabas.log.recovery.LogInspection;
import barnabas.metadata.QuorumRecovery;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.PartitionId;
import barnabas.metadata.image.PartitionLookup;
import barnabas.metadata.image.PartitionState;
import barnabas.metadata.image.RecoveredImage;
import barnabas.metadata.image.Topic;
import barnabas.quorum.Identity;
import barnabas.quorum.Survivor;
import barnabas.tools.output.Table;
import barnabas.tools.output.Terminal;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The report of `cluster recover`: how new the surviving metadata is, and what may be lost.
record RecoveryReport(Terminal terminal, QuorumRecovery stored) {

  private static final String COST =
      """
      Go on only if most of the voters are lost for good, and all nodes are stopped. Recover one node
      only: that with the highest term and, among those, the highest entry. On a copy, add
      --rehearsal: otherwise it would fence the running cluster's nodes.
      What may be lost:
        - Changes of the metadata after that entry: topics, partitions, configs, users, ACLs, quotas.
          What was deleted or revoked since then is back.
        - Acknowledged records, committed offsets and parts of transactions that only lost nodes have.
          This can affect any partition, if this node was behind. New records take their offsets.
      """;

  /// @param others the other brokers that survive
  void print(List<Path> directories, List<Integer> others) {
    Survivor survivor = stored.survivor();
    Set<Integer> survivors = new TreeSet<>(others);
    for (int id : survivors) {
      if (id != nodeId() && !stored.image().brokers().containsKey(id)) {
        throw ToolFailure.usage("--survivors: this metadata has no broker " + id);
      }
    }
    survivors.add(nodeId());
    var unknown = new Table("LOG TO SET ASIDE", "DIRECTORY", "BYTES");
    for (Path directory : directories) {
      StoppedNode.read(directory, folder -> addUnknown(unknown, directory, folder));
    }
    terminal.println(
        "node %d of cluster %s, whose voters were %s"
            .formatted(nodeId(), survivor.identity().clusterId(), survivor.voters().nodeIds()));
    terminal.println(
        "its metadata ends at term %d, entry %d"
            .formatted(survivor.lastTerm(), survivor.lastIndex()));
    if (survivor.isOutdated()) {
      terminal.println("this disk is known to have lost metadata: prefer any other node");
    }
    Broker broker = stored.image().brokers().get(nodeId());
    if (broker != null && broker.directories().size() > directories.size()) {
      terminal.println(
          "the node had %d log directories: name them all to see every log that is set aside"
              .formatted(broker.directories().size()));
    }
    printPartitions(survivors);
    printUncompared(survivors);
    unknown.printSection(terminal.out());
    terminal.println("");
    terminal.out().print(COST);
  }

  private void printUncompared(Set<Integer> survivors) {
    Set<Integer> lost = new TreeSet<>(stored.image().brokers().keySet());
    lost.removeAll(survivors);
    if (!Features.reached(stored.image(), Features.LOG_ENDS_LEVEL)) {
      terminal.println(
          "the upgrade is not finalized, so logs are not compared: the first in-sync replica to start leads");
    } else if (!lost.isEmpty()) {
      terminal.println(
          "brokers %s count as lost, with any records that only they have: name those that have their data in --survivors"
              .formatted(lost));
    }
  }

  private void printPartitions(Set<Integer> survivors) {
    var table = new Table("TOPIC", "PARTITION", "REPLICAS", "IN SYNC", "AFTER THE RECOVERY");
    int safe = 0;
    for (Topic topic : stored.image().topics().values()) {
      for (int index = 0; index < topic.partitions().size(); index++) {
        PartitionState partition = topic.partitions().get(index);
        List<Integer> complete = RecoveredImage.complete(partition);
        if (!Collections.disjoint(complete, survivors)) {
          safe++;
        } else {
          String outlook =
              Collections.disjoint(partition.replicas(), survivors)
                  ? "offline: no replica survives"
                  : "offline until 'cluster elect --unclean'";
          table.add(topic.name(), index, partition.replicas(), complete, outlook);
        }
      }
    }
    terminal.println(
        "the surviving nodes %s have an in-sync replica of %d of %s"
            .formatted(survivors, safe, Counts.partitions(stored.image().partitionCount())));
    table.printSection(terminal.out());
  }

  private Table addUnknown(Table table, Path directory, Folder folder) throws IOException {
    Identity.read(folder, new Identity.Wanted(stored.survivor().identity().clusterId(), nodeId()));
    var inspection = new LogInspection(folder);
    var lookup = new PartitionLookup(stored.image());
    for (LogId log : inspection.logs()) {
      if (!lookup.hasReplica(new PartitionId(log.topicId(), log.partition()), nodeId())) {
        table.add(log, directory.toString(), LogCommand.bytes(inspection.segments(log)));
      }
    }
    return table;
  }

  private int nodeId() {
    return stored.survivor().identity().nodeId();
  }
}
