package barnabas.replica.remote;

import barnabas.replica.schema.Manifest;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Finds a partition's newest complete manifest without its pointer. That manifest need not have
/// been committed, but it builds on one that was.
public final class NewestManifest {
  private NewestManifest() {}

  /// Null if there is none.
  ///
  /// @throws DamagedObject rather than return an older one, whose successor's sweep would delete
  ///   records
  public static @Nullable RemoteLog find(ObjectStore store, RemotePrefix prefix)
      throws IOException {
    for (long folder : prefix.folders(store).reversed()) {
      SortedMap<String, Long> files = store.list(prefix.folder(folder));
      List<RemoteLog> rivals = new ArrayList<>();
      for (String file : files.reversed().keySet()) {
        if (ObjectName.parse(file) instanceof ObjectName name
            && name.kind() == ObjectName.Kind.MANIFEST
            && name.file().equals(file)
            && (rivals.isEmpty() || name.number() == rivals.getFirst().name().number())) {
          RemoteLog log = RemoteLog.read(store, prefix, name, 0, Long.MAX_VALUE);
          if (isComplete(log, files.keySet())) {
            rivals.add(log);
          }
        }
      }
      if (!rivals.isEmpty()) {
        return choose(store, rivals);
      }
    }
    return null;
  }

  /// The same, or else the newest one of the first predecessor that has any. That is returned as
  /// the base of a manifest under `prefix`.
  public static @Nullable RemoteLog find(
      ObjectStore store, RemotePrefix prefix, List<String> predecessors) throws IOException {
    if (find(store, prefix) instanceof RemoteLog own) {
      return own;
    }
    for (String clusterId : predecessors) {
      if (find(store, new RemotePrefix(clusterId, prefix.id())) instanceof RemoteLog found) {
        List<Manifest.Origin> origins = new ArrayList<>(found.manifest().origins());
        origins.add(new Manifest.Origin(clusterId, found.name().number()));
        return new RemoteLog(prefix, found.name(), found.manifest().withOrigins(origins));
      }
    }
    return null;
  }

  /// Any of the same number may be the committed one, up to whose end replicas have deleted. So the
  /// longest wins, unless the sweep of another has deleted objects that it names.
  private static RemoteLog choose(ObjectStore store, List<RemoteLog> rivals) throws IOException {
    rivals.sort(Comparator.comparingLong(each -> -each.manifest().endOffset()));
    Set<Manifest.Entry> common = new HashSet<>(rivals.getFirst().entries());
    rivals.forEach(each -> common.retainAll(new HashSet<>(each.entries())));
    for (RemoteLog log : rivals.subList(0, rivals.size() - 1)) {
      if (exist(
          store,
          log.entries().stream().filter(each -> !common.contains(each)).map(log::path).toList())) {
        return log;
      }
    }
    return rivals.getLast();
  }

  private static boolean exist(ObjectStore store, List<String> paths) throws IOException {
    for (String path : paths) {
      if (!RemoteLog.exists(store, path)) {
        return false;
      }
    }
    return true;
  }

  /// A manifest can arrive after a sweep has deleted its new objects.
  private static boolean isComplete(RemoteLog log, Set<String> files) {
    return log.entries().stream()
        .filter(each -> each.number() == log.name().number())
        .allMatch(each -> files.contains(ObjectName.of(each).file()));
  }
}
