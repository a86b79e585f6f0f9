package barnabas.replica.remote;

import barnabas.metadata.image.PartitionId;
import barnabas.replica.schema.Manifest;
import barnabas.wire.Uuid;
import barnabas.world.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Deletes obsolete objects; no other code deletes any.
///
/// An object whose number is at most that of a committed manifest, and which that manifest does not
/// name, is named by no later one. So any node of the store's owner may delete it at any time, even
/// a deposed leader.
public record RemoteSweep(ObjectStore store) {
  /// In [Manifest.Unswept].
  static final long ALL_FOLDERS = -1;

  /// @param log of a committed manifest
  /// @param sweptNumber see [RemotePointer]
  public void sweep(RemoteLog log, long sweptNumber) throws IOException {
    List<Long> folders = unswept(log, sweptNumber);
    for (long folder :
        (folders.contains(ALL_FOLDERS) ? log.prefix().folders(store) : folders).reversed()) {
      sweepFolder(List.of(log), log.prefix(), folder);
    }
  }

  /// The same under the prefixes of predecessors, which must have been handed over (ADR 38).
  public void sweepInherited(RemoteLog log, long sweptNumber, List<String> owned)
      throws IOException {
    List<Long> folders = unswept(log, sweptNumber);
    for (String clusterId : owned) {
      var prefix = new RemotePrefix(clusterId, log.prefix().id());
      for (long folder : prefix.folders(store).reversed()) {
        if (folders.contains(ALL_FOLDERS) || folders.contains(folder)) {
          sweepFolder(List.of(log), prefix, folder);
        }
      }
    }
  }

  /// Sweeps all folders of those predecessors without a pointer. It keeps what any stored manifest
  /// of the partition names, since one of them is the committed one.
  public void handOver(RemotePrefix own, List<String> owned) throws IOException {
    List<RemoteLog> logs = new ArrayList<>();
    for (long folder : own.folders(store)) {
      for (String file : store.list(own.folder(folder)).keySet()) {
        if (file.endsWith(".manifest") && ObjectName.parse(file) instanceof ObjectName name) {
          logs.add(RemoteLog.read(store, own, name, 0, Long.MAX_VALUE));
        }
      }
    }
    for (String clusterId : logs.isEmpty() ? List.<String>of() : owned) {
      var prefix = new RemotePrefix(clusterId, own.id());
      // Oldest first: after an interruption, no older manifest passes for the newest.
      for (long folder : prefix.folders(store)) {
        sweepFolder(logs, prefix, folder);
      }
    }
  }

  /// Deletes all objects of a topic that the metadata lists as deleted.
  ///
  /// @return whether there were any
  public boolean purge(String clusterId, Uuid topicId) throws IOException {
    boolean found = false;
    for (String partition : store.list(RemotePrefix.ofTopic(clusterId, topicId)).keySet()) {
      if (partition.matches("[0-9]{1,9}")) {
        var prefix =
            new RemotePrefix(clusterId, new PartitionId(topicId, Integer.parseInt(partition)));
        for (long folder : prefix.folders(store).reversed()) {
          Set<String> files = store.list(prefix.folder(folder)).keySet();
          found |= delete(prefix.folder(folder), files, Long.MAX_VALUE);
        }
      }
    }
    return found;
  }

  private static List<Long> unswept(RemoteLog log, long sweptNumber) {
    return log.manifest().unswept().stream()
        .filter(each -> each.number() > sweptNumber)
        .map(Manifest.Unswept::folder)
        .toList();
  }

  private void sweepFolder(List<RemoteLog> logs, RemotePrefix prefix, long folder)
      throws IOException {
    Set<String> files = new TreeSet<>(store.list(prefix.folder(folder)).keySet());
    for (RemoteLog log : logs) {
      removeNamed(files, log, folder);
    }
    delete(prefix.folder(folder), files, logs.getFirst().name().number());
  }

  private void removeNamed(Set<String> files, RemoteLog log, long folder) throws IOException {
    List<Manifest.Entry> named = new ArrayList<>(log.manifest().objects());
    for (Manifest.Entry page : log.manifest().pages()) {
      if (page.numberMin() >> ObjectName.FOLDER_SHIFT <= folder
          && folder <= ObjectName.of(page).folder()) {
        named.add(page);
        named.addAll(log.page(store, page));
      }
    }
    named.forEach(entry -> files.remove(ObjectName.of(entry).file()));
    files.remove(log.name().file());
  }

  /// Manifests go first, so that none is left without the objects of its number.
  private boolean delete(String folder, Set<String> files, long numberMax) throws IOException {
    SortedMap<ObjectName.Kind, List<String>> paths = new TreeMap<>();
    for (String file : files) {
      if (ObjectName.parse(file) instanceof ObjectName name && isDecided(name, numberMax)) {
        paths.computeIfAbsent(name.kind(), _ -> new ArrayList<>()).add(folder + file);
      }
    }
    for (List<String> ofKind : paths.values()) {
      store.delete(ofKind);
    }
    return !paths.isEmpty();
  }

  /// An object with a higher number may belong to a change in progress.
  private static boolean isDecided(ObjectName name, long numberMax) {
    return name.number() <= numberMax;
  }
}
