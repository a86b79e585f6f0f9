package barnabas.metadata.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A config as DescribeConfigs returns it: the effective value, its source, and its synonyms.
///
/// @param value null if there is none, or if it is hidden
/// @param synonyms every source that sets a value, in order of precedence
public record ConfigEntry(
    ConfigKey key,
    @Nullable String value,
    Source source,
    boolean readOnly,
    List<Synonym> synonyms) {

  /// The source of a value.
  public enum Source {
    /// Set on the topic.
    TOPIC(1),
    /// Set on this broker while it runs.
    BROKER(2),
    /// Set on all brokers while they run.
    ALL_BROKERS(3),
    /// In this broker's configuration.
    FIXED(4),
    /// Nowhere: the default.
    DEFAULT(5),
    /// Set on the subscription to client metrics.
    CLIENT_METRICS(7),
    /// Set on the group.
    GROUP(8);

    private final byte code;

    Source(int code) {
      this.code = (byte) code;
    }

    /// Kafka's code.
    public byte code() {
      return code;
    }
  }

  /// One place where a value is set.
  ///
  /// @param value null if it is hidden
  public record Synonym(String name, @Nullable String value, Source source) {}
}
