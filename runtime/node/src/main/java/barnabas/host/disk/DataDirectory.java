package barnabas.host.disk;

import barnabas.quorum.Identity;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Creates and validates the root of a log directory.
public final class DataDirectory {

  private DataDirectory() {}

  /// Creates the directory if it is missing, accessible only to its owner.
  ///
  /// @throws IOException with a one-line message if it cannot be created or written
  public static void prepare(Path directory) throws IOException {
    try {
      if (!HostFolder.isPosix(directory)) {
        Files.createDirectories(directory);
      } else if (!Files.isDirectory(directory)) {
        Files.createDirectories(
            directory,
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      }
    } catch (FileSystemException e) {
      throw new IOException(
          "the data directory " + directory + " cannot be created" + message(e), e);
    }
    check(directory);
  }

  /// @throws IOException with a one-line message if an existing directory is unusable
  public static void check(Path directory) throws IOException {
    if (Files.exists(directory.resolve(Identity.KAFKA_FILE)) && !isOurs(directory)) {
      throw new IOException(
          "the data directory " + directory + " holds data of Apache Kafka: choose another one");
    }
    if (!Files.isWritable(directory)) {
      throw new IOException("the data directory " + directory + " cannot be written");
    }
  }

  /// Whether a directory holds Barnabas data.
  public static boolean isOurs(Path directory) {
    return Files.exists(directory.resolve(Identity.FILE));
  }

  private static String message(FileSystemException e) {
    if (e instanceof AccessDeniedException) {
      return ": permission denied on " + e.getFile();
    }
    if (e instanceof FileAlreadyExistsException) {
      return ": " + e.getFile() + " is a file";
    }
    return e.getReason() == null
        ? " in " + Path.of(e.getFile()).getParent()
        : ": " + e.getFile() + ": " + e.getReason();
  }
}
