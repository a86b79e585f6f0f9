package barnabas.host.offline;

import barnabas.host.disk.DataDirectory;
import barnabas.host.disk.DirectoryLock;
import barnabas.host.disk.HostDisk;
import barnabas.log.file.Checkpoint;
import barnabas.log.file.JournalFiles;
import barnabas.log.file.LogId;
import barnabas.log.file.SummaryFile;
import barnabas.log.recovery.DirectoryFormat;
import barnabas.quorum.Identity;
import barnabas.quorum.MetadataFormat;
import barnabas.world.Disk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The result of a read-only check of whether a broker could start on a log directory.
///
/// @param message a description of the directory's state
/// @param holder the process that holds it, or null
public record FolderCheck(String message, @Nullable String holder) {

  /// Inspects a directory without changing it.
  ///
  /// @param freshBytes the bytes that a first start writes
  /// @throws IOException with a one-line message if a broker could not start on it
  public static FolderCheck of(Path directory, Identity.Wanted wanted, long freshBytes)
      throws IOException {
    boolean there = Files.isDirectory(directory);
    if (there) {
      DataDirectory.check(directory);
    } else {
      requireParent(directory);
    }
    if (!DataDirectory.isOurs(directory)) {
      requireFreeSpace(directory, freshBytes);
      return new FolderCheck(
          there ? "exists and is writable, without data" : "does not exist yet, would be created",
          null);
    }
    String holder = holder(directory);
    if (holder == null) {
      requireAccess(directory);
    }
    return new FolderCheck(
        "exists and is writable, with data of cluster "
            + clusterId(directory, wanted)
            + (holder == null ? "" : ", in use now by " + holder),
        holder);
  }

  /// A start by another user, such as root, leaves files that this one can't change.
  private static void requireAccess(Path directory) throws IOException {
    for (String name : new ReadOnlyFolder(directory).list("")) {
      if (!List.of(
                  Checkpoint.NAME,
                  SummaryFile.NAME,
                  SummaryFile.SMALL_LOGS,
                  JournalFiles.FOLDER,
                  // Release 0.5 has created folders there.
                  ".new")
              .contains(name)
          && !LogId.isFolderName(name)) {
        continue;
      }
      try (Stream<Path> files = Files.walk(directory.resolve(name))) {
        Optional<Path> barred = files.filter(file -> !Files.isWritable(file)).findFirst();
        if (barred.isPresent()) {
          throw new IOException(
              "%s belongs to %s, and the user %s cannot write it"
                  .formatted(
                      barred.get(), Files.getOwner(barred.get()), System.getProperty("user.name")));
        }
      } catch (UncheckedIOException unreadable) {
        throw unreadable.getCause();
      }
    }
  }

  /// The process that has locked a directory, or null.
  public static @Nullable String holder(Path directory) throws IOException {
    try {
      DirectoryLock.share(directory).close();
      return null;
    } catch (DirectoryLock.InUse e) {
      return e.holder();
    }
  }

  private static String clusterId(Path directory, Identity.Wanted wanted) throws IOException {
    var folder = new ReadOnlyFolder(directory);
    try {
      MetadataFormat.check(folder);
      DirectoryFormat.check(folder);
      return Objects.requireNonNull(Identity.read(folder, wanted)).clusterId();
    } catch (IOException e) {
      throw new IOException("log directory " + directory + ": " + e.getMessage(), e);
    }
  }

  private static void requireParent(Path directory) throws IOException {
    Path there = nearest(directory);
    if (!Files.isDirectory(there) || !Files.isWritable(there)) {
      throw new IOException(
          "the data directory %s cannot be created: %s %s"
              .formatted(directory, there, obstacle(there)));
    }
  }

  private static String obstacle(Path there) {
    if (Files.isDirectory(there)) {
      return "cannot be written";
    }
    return Files.exists(there) ? "is a file" : "is a broken link";
  }

  private static void requireFreeSpace(Path directory, long bytes) throws IOException {
    Disk.Space space = HostDisk.space(nearest(directory));
    if (space.totalBytes() > 0 && space.freeBytes() < bytes) {
      throw new IOException(
          "the data directory %s needs %d MiB to start, and the disk has %d left"
              .formatted(directory, (bytes >> 20) + 1, space.freeBytes() >> 20));
    }
  }

  /// The folder itself or, if it is not there, the nearest one around it that is.
  private static Path nearest(Path directory) {
    Path there = directory;
    while (!Files.exists(there, LinkOption.NOFOLLOW_LINKS)) {
      there = Objects.requireNonNull(there.getParent());
    }
    return there;
  }
}
