package barnabas.replica.remote;

import barnabas.metadata.image.PartitionId;
import barnabas.replica.schema.Manifest;
import barnabas.wire.Uuid;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.List;

/// The paths of a partition's objects.
public record RemotePrefix(String clusterId, PartitionId id) {
  public static String ofTopic(String clusterId, Uuid topicId) {
    return clusterId + "/" + topicId + "/";
  }

  /// The path of an object that this cluster has written.
  public String path(ObjectName name) {
    return folder(name.folder()) + name.file();
  }

  /// The path of an object or page that a manifest names.
  public String path(Manifest manifest, Manifest.Entry entry) {
    for (Manifest.Origin origin : manifest.origins()) {
      if (entry.number() <= origin.numberMax()) {
        return new RemotePrefix(origin.clusterId(), id).path(ObjectName.of(entry));
      }
    }
    return path(ObjectName.of(entry));
  }

  /// The part of its path that an object contains. A rebuilt cluster has another id.
  String storedName(ObjectName name) {
    return path(name).substring(clusterId.length() + 1);
  }

  String folder(long folder) {
    return root() + folder + "/";
  }

  /// The highest number of any object; 0 if there is none.
  public long numberMax(ObjectStore store) throws IOException {
    for (long folder : folders(store).reversed()) {
      for (String file : store.list(folder(folder)).reversed().keySet()) {
        if (ObjectName.parse(file) instanceof ObjectName name) {
          return name.number();
        }
      }
    }
    return 0;
  }

  /// The numbers of the existing folders, ascending.
  List<Long> folders(ObjectStore store) throws IOException {
    return store.list(root()).keySet().stream()
        .filter(name -> name.matches("[0-9]{1,17}"))
        .map(Long::valueOf)
        .sorted()
        .toList();
  }

  private String root() {
    return ofTopic(clusterId, id.topicId()) + id.index() + "/";
  }
}
