package barnabas.host;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens a file that is open already a second time, with O_DIRECT. Java can do so only by name, and
/// the name may have passed to another file since.
///
/// @param key what the file system knows the file by; null if it does not tell
record DirectAccess(Path name, @Nullable Object key) {
  private static final Logger LOG = LoggerFactory.getLogger(HostDisk.class);

  /// For the file that was just opened under this name.
  static DirectAccess to(Path name) {
    return new DirectAccess(name, keyOf(name));
  }

  /// A channel for the caller to close, or null if the file can't be reached this way.
  @Nullable FileChannel open() {
    try {
      FileChannel direct =
          FileChannel.open(name, StandardOpenOption.WRITE, ExtendedOpenOption.DIRECT);
      if (key != null && key.equals(keyOf(name))) {
        return direct;
      }
      direct.close();
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("{} is written through the page cache: {}", name, e.toString());
    }
    return null;
  }

  private static @Nullable Object keyOf(Path name) {
    try {
      return Files.readAttributes(name, BasicFileAttributes.class).fileKey();
    } catch (IOException e) {
      LOG.debug("{} can't be identified: {}", name, e.toString());
      return null;
    }
  }
}
