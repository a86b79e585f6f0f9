package barnabas.metadata.config;

import org.jspecify.annotations.Nullable;

/// Kafka's rules for the names of topics.
public final class TopicNames {
  /// The name by which clients refer to the metadata log, which is not a topic.
  public static final String CLUSTER_METADATA = "__cluster_metadata";

  /// The longest name.
  public static final int LENGTH_MAX = 249;

  private TopicNames() {}

  /// Whether it is one of Kafka's own topics.
  public static boolean internal(String name) {
    return InternalTopic.named(name) != null;
  }

  /// Validates a name: an error message, or null if it is valid.
  public static @Nullable String fault(String name) {
    if (name.isEmpty()) {
      return "A topic's name can't be empty.";
    }
    if (name.equals(".") || name.equals("..")) {
      return "A topic's name can't be '.' or '..'.";
    }
    if (name.length() > LENGTH_MAX) {
      return "A topic's name has at most %d characters, this one has %d."
          .formatted(LENGTH_MAX, name.length());
    }
    for (int i = 0; i < name.length(); i++) {
      if (!legal(name.charAt(i))) {
        return "A topic's name can contain only a-z, A-Z, 0-9, '.', '_' and '-';"
            + " its character %d is none of them.".formatted(i + 1);
      }
    }
    return null;
  }

  private static boolean legal(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }

  /// Whether another name could look the same in the names of metrics, where `.` becomes `_`.
  public static boolean mayCollide(String name) {
    return name.indexOf('.') >= 0 || name.indexOf('_') >= 0;
  }

  /// The name as it appears in metrics.
  public static String legible(String name) {
    return name.replace('.', '_');
  }
}
