package barnabas.host.disk;

import com.sun.nio.file.ExtendedOpenOption;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reopens an open file with O_DIRECT. Java can do this only by name, so the result is checked in
/// case the name now refers to another file.
final class DirectAccess {
  private static final Logger LOG = LoggerFactory.getLogger(HostDisk.class);

  private DirectAccess() {}

  /// A channel for the caller to close, or null if the file can't be reached this way.
  ///
  /// @param key the result of [#keyOf] when the file was opened
  static @Nullable FileChannel reopen(Path name, @Nullable Object key, OpenOption... modes) {
    if (key == null) {
      return null;
    }
    try {
      Set<OpenOption> options = new HashSet<>(List.of(modes));
      options.add(ExtendedOpenOption.DIRECT);
      FileChannel direct = FileChannel.open(name, options);
      if (key.equals(keyOf(name))) {
        return direct;
      }
      direct.close();
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("{} is accessed through the page cache: {}", name, e.toString());
    }
    return null;
  }

  /// The identity of the file that has a name now; null if it is unknown.
  static @Nullable Object keyOf(Path name) {
    try {
      return Files.readAttributes(name, BasicFileAttributes.class).fileKey();
    } catch (IOException e) {
      LOG.debug("cannot identify {}: {}", name, e.toString());
      return null;
    }
  }
}
