package barnabas.copy.rebuild;

import barnabas.admin.text.Counts;
import barnabas.admin.text.ToolFailure;
import barnabas.copy.backup.Manifest;
import barnabas.copy.backup.StoredGroups;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.CopyFailure;
import barnabas.copy.log.Batches;
import barnabas.copy.state.Settings;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.InternalTopic;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.EventCodec;
import barnabas.metadata.image.StoredImage;
import barnabas.record.RecordBatch;
import barnabas.replica.remote.StateFolder;
import barnabas.replica.schema.StatePart;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The metadata that a cluster's brokers have copied to remote storage.
///
/// @param origin see [StateFolder]
public record StoredCluster(
    String clusterId, String origin, StatePart metadata, ClusterImage image) {
  /// @param wanted a cluster id or a [#name]; null if the store has only one cluster with topics
  public static StoredCluster choose(
      ObjectStore store, @Nullable String wanted, Consumer<String> problems) throws IOException {
    List<Unreadable> damaged = new ArrayList<>();
    List<StoredCluster> all =
        readAll(
            store,
            wanted,
            each -> {
              problems.accept(each.problem());
              damaged.add(each);
            });
    if (all.stream().anyMatch(StoredCluster::isInUse)) {
      all.removeIf(each -> !each.isInUse());
    }
    if (!damaged.isEmpty() && all.stream().noneMatch(each -> wanted != null || each.isInUse())) {
      throw new ToolFailure(
          "the store has no readable metadata of a cluster with topics: %s; put one of these objects back"
              .formatted(String.join(", ", damaged.stream().map(Unreadable::problem).toList())));
    } else if (all.isEmpty()) {
      throw new ToolFailure(
          "the store has no readable state of "
              + (wanted == null
                  ? "a cluster; give the brokers' remote.log.storage.url, with its prefix"
                  : "cluster " + wanted));
    } else if (all.size() > 1) {
      throw new CopyFailure(
          Cause.SEVERAL_CLUSTERS,
          all.stream()
              .map(
                  each ->
                      "%s (%s, stored at %s)"
                          .formatted(
                              each.name(),
                              Counts.of(each.image.topics().size(), "topic"),
                              Instant.ofEpochMilli(each.metadata.timeMs())))
              .collect(Collectors.joining(", ", "the store has several clusters: ", "")));
    }
    StoredCluster only = all.getFirst();
    damaged.removeIf(
        each -> each.clusterId().equals(only.clusterId) && each.origin().equals(only.origin));
    if (!damaged.isEmpty()) {
      throw Cause.SEVERAL_CLUSTERS.failure(
          "the store has metadata of another cluster too: %s; unless it is put back, only %s can be rebuilt",
          damaged.getFirst().problem(), only.name());
    }
    return only;
  }

  static List<StoredCluster> all(
      ObjectStore store, @Nullable String wanted, Consumer<String> problems) throws IOException {
    return readAll(store, wanted, each -> problems.accept(each.problem()));
  }

  private static List<StoredCluster> readAll(
      ObjectStore store, @Nullable String wanted, Consumer<Unreadable> damaged) throws IOException {
    List<StoredCluster> all = new ArrayList<>();
    for (String id :
        store.list("").keySet().stream().filter(name -> !name.startsWith("store.")).toList()) {
      for (String origin : StateFolder.origins(store, id)) {
        Consumer<String> problems = problem -> damaged.accept(new Unreadable(id, origin, problem));
        if ((wanted == null || wanted.equals(id) || wanted.equals(id + "/" + origin))
            && read(store, new StateFolder(id, origin, StateFolder.METADATA), problems)
                instanceof StatePart copy) {
          all.add(new StoredCluster(id, origin, copy, StoredImage.of(pieces(copy))));
        }
      }
    }
    return all;
  }

  /// Without topics if the store has no readable metadata of that origin.
  static StoredCluster ofOrigin(
      ObjectStore store, String clusterId, String origin, Consumer<String> problems)
      throws IOException {
    StatePart copy =
        Objects.requireNonNullElse(
            read(store, new StateFolder(clusterId, origin, StateFolder.METADATA), problems),
            StatePart.DEFAULT);
    return new StoredCluster(clusterId, origin, copy, StoredImage.of(pieces(copy)));
  }

  /// The batches of a copy of schemas.
  static List<RecordBatch> batches(StatePart copy) {
    return pieces(copy).stream().flatMap(each -> Batches.in(each).stream()).toList();
  }

  static long endOffset(StatePart copy) {
    return batches(copy).stream().mapToLong(RecordBatch::nextOffset).max().orElse(0);
  }

  /// @param copies see [#otherCopies]
  static StoredGroups offsets(Map<String, StatePart> copies, List<Manifest.StoredTopic> topics) {
    return new StoredGroups(
        topics,
        copies.entrySet().stream()
            .filter(each -> each.getKey().startsWith(StateFolder.GROUPS))
            .flatMap(each -> pieces(each.getValue()).stream())
            .map(RecordBatch::at)
            .toList());
  }

  static List<ByteBuffer> pieces(StatePart copy) {
    return copy.pieces().stream().map(each -> each.content().duplicate()).toList();
  }

  public String name() {
    return clusterId + "/" + origin;
  }

  /// The copies of schemas and groups by kind, without those from a topic that was deleted later.
  SortedMap<String, StatePart> otherCopies(ObjectStore store, Consumer<String> problems)
      throws IOException {
    SortedMap<String, StatePart> copies = new TreeMap<>();
    for (StateFolder folder : StateFolder.all(store, clusterId, origin)) {
      if (!folder.kind().equals(StateFolder.METADATA)
          && read(store, folder, problems) instanceof StatePart copy
          && (image.topic(copy.topicId()) != null || copy.imageIndex() > metadata.imageIndex())) {
        copies.put(folder.kind(), copy);
      }
    }
    return copies;
  }

  public Settings settings() {
    return Settings.among(
        pieces(metadata).stream().flatMap(piece -> EventCodec.decode(piece).stream()));
  }

  /// False for the cluster that a rebuild is about to fill, or has begun to.
  boolean isInUse() {
    return image.topics().keySet().stream().anyMatch(name -> InternalTopic.named(name) == null)
        && image.configs().values().stream()
            .noneMatch(own -> RebuildRun.SOURCE.equals(own.get(TopicSettings.IMPORT_SOURCE)));
  }

  private static @Nullable StatePart read(
      ObjectStore store, StateFolder folder, Consumer<String> problems) throws IOException {
    return folder.read(store, path -> problems.accept(path + " is damaged or missing"));
  }

  /// A stored object that should have a cluster's metadata, but is damaged or missing.
  private record Unreadable(String clusterId, String origin, String problem) {}
}
