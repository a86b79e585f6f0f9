package barnabas.security.pki;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;

/// Writes keys, certificates and passwords. A reader finds the old file or the new one, never a
/// part, and a secret is at no moment readable by others.
public final class KeyFiles {

  /// Only the owner can read it.
  public static Path writeSecret(Path file, String text) throws IOException {
    return write(file, text, "rw-------");
  }

  /// Everybody can read it.
  public static Path writePublic(Path file, String text) throws IOException {
    return write(file, text, "rw-r--r--");
  }

  private static Path write(Path file, String text, String mode) throws IOException {
    Path next = Files.createTempFile(file.toAbsolutePath().getParent(), ".", ".tmp");
    try {
      Files.writeString(next, text, WRITE, SYNC);
      var posix = Files.getFileAttributeView(next, PosixFileAttributeView.class);
      if (posix != null) {
        posix.setPermissions(PosixFilePermissions.fromString(mode));
        if (Files.exists(file)) {
          // When root renews a service's key, the service must still be able to read it.
          posix.setOwner(Files.getOwner(file));
        }
      }
      Files.move(next, file, ATOMIC_MOVE);
      if (posix != null) {
        syncName(file);
      }
      return file;
    } finally {
      Files.deleteIfExists(next);
    }
  }

  /// Else a power cut could take the only copy of a password that a broker has stored by then.
  private static void syncName(Path file) throws IOException {
    try (FileChannel folder = FileChannel.open(file.toAbsolutePath().getParent())) {
      folder.force(true);
    }
  }

  private KeyFiles() {}
}
