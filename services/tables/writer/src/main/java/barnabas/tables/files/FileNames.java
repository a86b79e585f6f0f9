package barnabas.tables.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.tables.catalog.MetadataChecksum;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names of the writer's files contain the time, since a store's lists have none.
final class FileNames {
  /// No commit refers to a new file that is older.
  static final long COMMIT_AGE_MS_MAX = 6 * 3_600_000L;

  private static final long ORPHAN_AGE_MS_MIN = 4 * COMMIT_AGE_MS_MAX;
  private static final Pattern DATED = Pattern.compile("b(\\d{13})-.*");

  private FileNames() {}

  static String dated(String name) {
    return "b" + System.currentTimeMillis() + "-" + name;
  }

  /// False for the files of other engines.
  static boolean isOld(String name, long nowMs) {
    return wasBegunBefore(name, nowMs - ORPHAN_AGE_MS_MIN);
  }

  /// False for a name without a time.
  static boolean wasBegunBefore(String name, long timeMs) {
    if (MetadataChecksum.Name.of(name) instanceof MetadataChecksum.Name metadata) {
      return metadata.begunMs() < timeMs;
    }
    Matcher dated = DATED.matcher(name);
    return dated.matches() && Long.parseLong(dated.group(1)) < timeMs;
  }

  /// Whether a file was begun before a time. Another engine's file has no time, and counts as begun
  /// in 1970.
  static boolean precedes(String location, long timeMs) {
    Matcher dated = DATED.matcher(of(location));
    return (dated.matches() ? Long.parseLong(dated.group(1)) : 0) < timeMs;
  }

  static boolean isOwn(String location) {
    return DATED.matcher(of(location)).matches();
  }

  static String of(String location) {
    return location.substring(location.lastIndexOf('/') + 1);
  }

  /// A data file's id in a [KeyIndex].
  static long id(String location) {
    UUID hash = UUID.nameUUIDFromBytes(location.getBytes(UTF_8));
    return hash.getMostSignificantBits() ^ hash.getLeastSignificantBits();
  }
}
