package barnabas.host.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the initial voters of a cluster that is configured with bootstrap servers only. Kafka
/// takes them from `kafka-storage format` (KIP-853); here they are a setting.
final class InitialControllers {
  static final String KEY = "initial.controllers";

  /// The options of `kafka-storage format`.
  static final String VARIABLE = "STORAGE_FORMAT_ARGS";

  private static final String STANDALONE = "standalone";
  private static final String NONE = "none";

  private static final Pattern OPTION =
      Pattern.compile(
          "(?<!\\S)(?:(?:--initial-controllers|-I)[=\\s]*(?<list>\\S*)"
              + "|(?<standalone>--standalone|-s)|--no-initial-controllers|-N)(?!\\S)");

  private static final Pattern CLUSTER_ID =
      Pattern.compile("(?<!\\S)(?:--cluster-id|-t)[=\\s]+(\\S+)");

  private InitialControllers() {}

  /// Null if these options of `kafka-storage format` have no cluster id.
  static @Nullable String clusterId(String options) {
    Matcher option = CLUSTER_ID.matcher(options.replaceAll("[\"']", ""));
    return option.find() ? option.group(1) : null;
  }

  /// The setting's value for the options of `kafka-storage format`; null if they choose no voters.
  static @Nullable String ofFormatOptions(String options) throws StartRefused {
    Matcher option = OPTION.matcher(options.replaceAll("[\"']", ""));
    if (!option.find()) {
      return null;
    }
    String list = option.group("list");
    String value = list != null ? list : option.group("standalone") != null ? STANDALONE : NONE;
    if (value.isEmpty() || option.find()) {
      throw new StartRefused(
          VARIABLE
              + " needs one of --initial-controllers LIST, --standalone and --no-initial-controllers");
    }
    return value;
  }

  /// Adds the value that the image's `kafka-storage format` has stored in a file with the key's
  /// name, unless the key is set.
  static void addStored(SortedMap<String, String> given, Path directory) throws StartRefused {
    Path file = directory.resolve(KEY);
    if (text(given).isEmpty() && Files.isRegularFile(file)) {
      try {
        given.put(KEY, Files.readString(file).strip());
      } catch (IOException e) {
        throw new StartRefused(file + " can't be read: " + e.getMessage());
      }
    }
  }

  /// Whether this node is the only first voter.
  static boolean isStandalone(SortedMap<String, String> given) {
    return text(given).equalsIgnoreCase(STANDALONE);
  }

  /// Whether this node only joins an existing cluster.
  static boolean isNone(SortedMap<String, String> given) {
    return text(given).equalsIgnoreCase(NONE);
  }

  /// The list as `id@host:port` with commas between; empty if there is none. Directory ids are
  /// dropped: a node generates its own, so that a new disk is never taken for the old one.
  static String list(SortedMap<String, String> given) {
    return isStandalone(given) || isNone(given)
        ? ""
        : text(given).replaceAll("(:\\d+):[\\w=-]+(?=\\s*(,|$))", "$1");
  }

  private static String text(SortedMap<String, String> given) {
    return given.getOrDefault(KEY, "").strip();
  }
}
