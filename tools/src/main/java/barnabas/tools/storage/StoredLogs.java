package barnabas.tools.storage;

import barnabas.admin.text.ToolFailure;
import barnabas.host.disk.DirectoryLock;
import barnabas.host.offline.ReadOnlyFolder;
import barnabas.log.file.LogId;
import barnabas.log.recovery.LogInspection;
import barnabas.metadata.image.StoredImage;
import barnabas.metadata.image.Topic;
import barnabas.quorum.Identity;
import barnabas.quorum.StoredEntries;
import barnabas.tools.output.Terminal;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Uuid;
import barnabas.world.Folder;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The logs of a log directory, opened for reading under a shared lock. The directory cannot be
/// opened while a broker uses it, and no broker can use it while it is open. Topic names are known
/// only if it also holds the cluster metadata, as a node's first directory does.
final class StoredLogs implements AutoCloseable {

  private final Path directory;
  private final Closeable lock;
  private final LogInspection inspection;
  private final Map<Uuid, String> names;

  private StoredLogs(Path directory, Folder folder, Closeable lock) {
    this.directory = directory;
    this.lock = lock;
    this.inspection = new LogInspection(folder);
    this.names = names(folder);
  }

  /// Warns that the segments may be incomplete, if the last broker was killed.
  void warnIfUnclean(Terminal terminal) throws IOException {
    if (!inspection().logs().isEmpty() && !inspection().stoppedCleanly()) {
      terminal.message(
          "the broker did not stop cleanly: its newest records may be only in the journal, and are not shown. Start and stop it first");
    }
  }

  /// @throws ToolFailure if it is not a log directory, or is in use
  static StoredLogs open(Path root) throws IOException {
    Closeable lock = lock(root, "stop that broker first, or inspect a snapshot of its disk");
    return new StoredLogs(root, new ReadOnlyFolder(root), lock);
  }

  /// Takes the shared lock of a log directory.
  ///
  /// @param advice for a directory that is in use
  /// @throws ToolFailure if it is not a log directory, or is in use
  static Closeable lock(Path root, String advice) throws IOException {
    if (!Files.isDirectory(root)) {
      throw new ToolFailure("there is no folder " + root);
    }
    if (!Files.exists(root.resolve(Identity.FILE))) {
      throw new ToolFailure(
          root + " is not a log directory: it has no " + Identity.FILE + "; name one of log.dirs");
    }
    try {
      return DirectoryLock.share(root);
    } catch (DirectoryLock.InUse e) {
      throw new ToolFailure(e.getMessage() + ": " + advice);
    }
  }

  LogInspection inspection() {
    return inspection;
  }

  /// The topic's name, or null where it is not known.
  @Nullable String topic(LogId log) {
    return names.get(log.topicId());
  }

  /// Logs by their ids, or by topic and partition as in `flights-0`.
  ///
  /// @param wanted null for all
  List<LogId> chosen(@Nullable List<String> wanted) throws IOException {
    return chosen(wanted, inspection.logs());
  }

  List<LogId> chosen(@Nullable List<String> wanted, List<LogId> all) {
    if (wanted == null) {
      return all;
    }
    var chosen = new ArrayList<LogId>();
    for (String name : wanted) {
      chosen.add(
          all.stream()
              .filter(log -> isCalled(log, name))
              .findFirst()
              .orElseThrow(() -> new ToolFailure(absent(name))));
    }
    return chosen;
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }

  private boolean isCalled(LogId log, String name) {
    // A shell completes the name of a folder with a slash.
    return log.folderName().equals(name.replaceFirst("/$", ""))
        || name.equals(topic(log) + "-" + log.partition());
  }

  private String absent(String name) {
    return "%s has no log %s; './barnabas log list %s' shows them"
        .formatted(directory, name, directory);
  }

  /// Empty if the metadata cannot be read; the logs can still be inspected.
  private static Map<Uuid, String> names(Folder folder) {
    var names = new HashMap<Uuid, String>();
    try {
      for (Topic topic : StoredImage.of(StoredEntries.read(folder)).topics().values()) {
        names.put(topic.id(), topic.name());
      }
    } catch (IOException | MalformedMessageException damaged) {
      names.clear();
    }
    return names;
  }
}
