package barnabas.tools.backup;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.ConfigAdmin;
import barnabas.client.Topology;
import barnabas.metadata.image.Predecessors;
import barnabas.metadata.image.StoredImage;
import barnabas.replica.remote.NewestManifest;
import barnabas.replica.remote.RemoteLog;
import barnabas.replica.remote.RemotePrefix;
import barnabas.replica.remote.RemoteSweep;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.Manifest;
import barnabas.replica.schema.StatePart;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.Notes;
import barnabas.tools.transfer.WorkQueue;
import barnabas.wire.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import barnabas.wire.Uuid;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Makes a rebuilt cluster the owner of its predecessors' objects, and deletes those that it no
/// longer needs (ADR 38).
@Command(
    name = "take-over",
    description = {
      "Lets a rebuilt cluster delete the objects of the cluster that it was rebuilt from.",
      "That cluster must never run again. After an interruption, run it again."
    },
    footer = "  ./barnabas cluster take-over s3://history/main --execute")
public final class TakeOverCommand implements Callable<Integer> {
  private final Terminal terminal;

  @Parameters(paramLabel = "STORE", description = "The brokers' remote.log.storage.url.")
  String location = "";

  @Mixin ConnectionOptions connecting = new ConnectionOptions();

  @Option(names = "--force", description = "Also delete records that the rebuild did not get.")
  boolean force;

  @Option(names = "--execute", description = "Take the objects over (default: dry run).")
  boolean execute;

  public TakeOverCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    var notes = new Notes(terminal, "take-over");
    try (ObjectStore store = RepositoryOptions.store(location);
        Endpoint target = Endpoint.patient(connecting, notes::add)) {
      Topology cluster = target.describe();
      String id = requireNonNull(cluster.clusterId());
      List<String> predecessors = new StateCheck(store, target, cluster, notes).require();
      Set<Uuid> topics =
          cluster.topics().values().stream().map(Topology.Topic::id).collect(Collectors.toSet());
      Set<RemotePrefix> inherited = new HashSet<>();
      for (String predecessor : predecessors) {
        terminal.println("cluster " + id + " takes over the objects of cluster " + predecessor);
        for (Uuid topic : RemoteTopics.idsUnder(store, predecessor)) {
          if (topics.contains(topic)) {
            RemoteTopics.partitionsUnder(store, predecessor, topic)
                .forEach(each -> inherited.add(new RemotePrefix(id, each)));
          } else {
            terminal.println(
                RemotePrefix.ofTopic(predecessor, topic)
                    + " stays, since this cluster lacks its topic");
          }
        }
      }
      if (!force) {
        WorkQueue.forEach(inherited, own -> requireAllInherited(store, own, predecessors));
      }
      if (execute) {
        SortedMap<String, @Nullable String> owner = new TreeMap<>();
        owner.put(Predecessors.OWNER_KEY, id);
        target.<AlterConfigsResourceResponse>ask(
            (one, reply) -> one.configs().alter(ConfigAdmin.Resource.allBrokers(), owner, reply));
        deleteState(store, predecessors, topics);
        WorkQueue.forEach(inherited, own -> new RemoteSweep(store).handOver(own, predecessors));
      }
      terminal.println(execute ? "done" : "nothing was changed; add --execute to do it");
    }
    return 0;
  }

  private static void requireAllInherited(
      ObjectStore store, RemotePrefix own, List<String> predecessors) throws IOException {
    Manifest manifest =
        NewestManifest.find(store, own) instanceof RemoteLog log
            ? log.manifest()
            : Manifest.DEFAULT;
    for (String predecessor : predecessors) {
      if (NewestManifest.find(store, new RemotePrefix(predecessor, own.id()))
              instanceof RemoteLog old
          && old.summary().bytes() > 0
          && old.manifest().endOffset() > manifest.startOffset()
          && manifest.origins().stream()
              .noneMatch(
                  each ->
                      each.clusterId().equals(predecessor)
                          && each.numberMax() >= old.name().number())) {
        throw new ToolFailure(
            "cluster %s has changed %s-%d since the rebuild, and may still run; rebuild again, or add --force"
                .formatted(predecessor, old.manifest().topic(), own.id().index()));
      }
    }
  }

  /// Spares other clusters that were formed with a predecessor's id. The metadata goes last, since
  /// a repeated run needs it for that.
  private static void deleteState(ObjectStore store, List<String> predecessors, Set<Uuid> topics)
      throws IOException {
    for (String predecessor : predecessors) {
      for (String origin : StateFolder.origins(store, predecessor)) {
        var metadata = new StateFolder(predecessor, origin, StateFolder.METADATA);
        if (metadata.read(store, _ -> {}) instanceof StatePart copy
            && !Collections.disjoint(
                topics, StoredImage.of(StoredCluster.pieces(copy)).topicsById().keySet())) {
          for (StateFolder folder : StateFolder.all(store, predecessor, origin)) {
            if (!folder.equals(metadata)) {
              folder.delete(store);
            }
          }
          metadata.delete(store);
        }
      }
    }
  }
}
