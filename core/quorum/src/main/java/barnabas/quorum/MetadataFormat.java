package barnabas.quorum;

import barnabas.world.DiskFile;
import barnabas.world.Folder;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Which versions the files have that tell of the cluster and of whose a log directory is;
/// docs/format/versions.md lists them. For use inside a disk task.
public final class MetadataFormat {

  private MetadataFormat() {}

  /// Refuses a directory that holds a file of a version which this release doesn't know. Changes
  /// nothing, and leaves damage to those who read the files.
  public static void check(Folder folder) throws IOException {
    Identity.checkVersion(folder);
    LifeMark.checkVersion(folder);
    if (folder.exists(StoredFiles.FOLDER)) {
      for (String name : folder.list(StoredFiles.FOLDER)) {
        String path = StoredFiles.FOLDER + "/" + name;
        if (StoredFiles.indexOf(name, StoredFiles.LOG) >= 0) {
          checkLog(folder, path);
        } else if (StoredFiles.indexOf(name, StoredFiles.SNAPSHOT) >= 0) {
          SnapshotFile.checkVersion(folder, path);
        }
      }
    }
  }

  private static void checkLog(Folder folder, String path) throws IOException {
    DiskFile file = folder.open(path);
    try {
      ByteBuffer header = ByteBuffer.allocate(LogFile.HEADER_BYTES);
      file.read(0, header);
      LogFile.checkVersion(path, header.flip());
    } finally {
      file.close();
    }
  }
}
