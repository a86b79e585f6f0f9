package barnabas.tools.storage;

import barnabas.admin.text.ToolFailure;
import barnabas.host.offline.OfflineDirectory;
import barnabas.host.offline.ReadOnlyFolder;
import barnabas.quorum.Identity;
import barnabas.world.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Access to a log directory for the commands that recover a lost quorum. It is refused while the
/// node runs, and each failure names the directory.
final class StoppedNode {

  private StoppedNode() {}

  static <T> T read(Path directory, Disk.Task<T> task) {
    try (var _ = StoredLogs.lock(directory, "stop that node first")) {
      return task.run(new ReadOnlyFolder(directory));
    } catch (IOException e) {
      throw new ToolFailure(directory + ": " + e.getMessage());
    }
  }

  static <T> T change(Path directory, Disk.Task<T> task) {
    try {
      String owner = Files.getOwner(directory.resolve(Identity.FILE)).getName();
      if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
        throw new ToolFailure(
            "the node could not use files that root writes: run this command as user " + owner);
      }
      return OfflineDirectory.change(directory, task);
    } catch (IOException e) {
      throw new ToolFailure(
          "%s: %s. Remove the cause, and run this command again"
              .formatted(directory, e.getMessage()));
    }
  }
}
