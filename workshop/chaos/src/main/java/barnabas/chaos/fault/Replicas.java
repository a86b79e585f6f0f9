package barnabas.chaos.fault;

import barnabas.chaos.client.FinalStateReader;
import barnabas.chaos.process.Machines;
import barnabas.chaos.process.Machines.Machine;
import barnabas.chaos.process.Statistics;
import barnabas.sim.check.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/// Compares the files of a partition's replicas, since clients see only the leader's data.
public record Replicas(Admin admin, Machines machines, Statistics figures) {
  public static final String COMPARED = "records compared between replicas";

  /// The committed range that each replica must have, according to its leader.
  ///
  /// @param folder the name of its log's folder
  record Committed(
      TopicPartition name,
      String folder,
      List<Integer> nodes,
      long start,
      long end,
      boolean compacted) {}

  List<Committed> committed(Collection<TopicDescription> topics) throws InterruptedException {
    List<Committed> all = new ArrayList<>();
    for (TopicDescription topic : topics) {
      boolean compacted = isCompacted(topic.name());
      for (TopicPartitionInfo partition : topic.partitions()) {
        var name = new TopicPartition(topic.name(), partition.partition());
        all.add(
            new Committed(
                name,
                topic.topicId() + "." + partition.partition(),
                partition.replicas().stream().map(Node::id).toList(),
                offset(name, OffsetSpec.earliest()),
                offset(name, OffsetSpec.latest()),
                compacted));
      }
    }
    return all;
  }

  private boolean isCompacted(String topic) throws InterruptedException {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return FinalStateReader.got(admin.describeConfigs(List.of(resource)).all()).values().stream()
        .anyMatch(config -> config.get("cleanup.policy").value().contains("compact"));
  }

  private long offset(TopicPartition name, OffsetSpec which) throws InterruptedException {
    return FinalStateReader.got(admin.listOffsets(Map.of(name, which)).partitionResult(name))
        .offset();
  }

  /// The nodes must have stopped.
  void compare(Committed partition) throws IOException {
    for (Machine machine : machines.all()) {
      List<Path> folders = folders(machine.id(), partition);
      if (folders.size() > (partition.nodes.contains(machine.id()) ? 1 : 0)) {
        throw new Violation(
            "a reassignment leaves no old folder",
            "%s is on %s, and in %s".formatted(partition.name, partition.nodes, folders));
      }
    }
    if (partition.start == partition.end) {
      return;
    }
    List<ReplicaContent> earlier = new ArrayList<>();
    for (int node : partition.nodes) {
      Path folder =
          folders(node, partition).stream()
              .findAny()
              .orElseThrow(
                  () ->
                      new Violation(
                          ReplicaContent.PROMISE,
                          partition.name + " has no folder on node " + node));
      ReplicaContent content = ReplicaContent.read(partition, node, folder);
      earlier.forEach(content::requireSameAs);
      earlier.add(content);
    }
    figures.count(COMPARED, earlier.getFirst().count());
  }

  private List<Path> folders(int node, Committed partition) throws IOException {
    List<Path> folders = new ArrayList<>();
    for (Path directory : machines.directories(node)) {
      Stream.of(partition.folder, partition.folder + ".future")
          .map(directory::resolve)
          .filter(Files::isDirectory)
          .forEach(folders::add);
      SmallLogs.extract(directory, partition.folder).ifPresent(folders::add);
    }
    return folders;
  }
}
