package barnabas.coordinator.state;

import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The stored state of a member of a consumer-protocol group.
///
/// @param instanceId the `group.instance.id` of a static member
/// @param topics the subscribed topic names
/// @param regex the subscribed regular expression; empty for none
/// @param principal the expression matches only topics that this encoded `UserIdentity` may
///   describe; empty for no limit
/// @param rebalanceTimeoutMs the time limit for revoking partitions
/// @param assignor its preferred assignor, or null
/// @param classic the extra state of a classic member; null for a consumer-protocol member
public record ConsumerGroupMember(
    @Nullable String instanceId,
    @Nullable String rackId,
    String clientId,
    String clientHost,
    SortedSet<String> topics,
    String regex,
    String principal,
    int rebalanceTimeoutMs,
    @Nullable String assignor,
    @Nullable ClassicMember classic) {

  private static final int FIXED_BYTES = 400;
  private static final int TOPIC_BYTES = 100;

  public ConsumerGroupMember {
    topics = Collections.unmodifiableSortedSet(new TreeSet<>(topics));
  }

  /// Whether two members subscribe to the same topics.
  public boolean hasSameSubscription(ConsumerGroupMember other) {
    return topics.equals(other.topics)
        && regex.equals(other.regex)
        && principal.equals(other.principal)
        && (principal.isEmpty() || clientHost.equals(other.clientHost));
  }

  public boolean isClassic() {
    return classic != null;
  }

  /// An upper estimate of the memory that it takes.
  public long bytes() {
    long bytes =
        FIXED_BYTES
            + 2L * (clientId.length() + clientHost.length() + regex.length() + principal.length());
    for (String topic : topics) {
      bytes += TOPIC_BYTES + 2L * topic.length();
    }
    return bytes + (classic == null ? 0 : classic.bytes());
  }

  /// The extra state of a member that uses the classic protocol.
  ///
  /// @param protocols in its order of preference
  public record ClassicMember(int sessionTimeoutMs, List<ClassicProtocol> protocols) {
    public ClassicMember {
      protocols = List.copyOf(protocols);
    }

    long bytes() {
      return protocols.stream()
          .mapToLong(protocol -> TOPIC_BYTES + protocol.metadata().remaining())
          .sum();
    }
  }
}
