package barnabas.coordinator.assignment;

import barnabas.auth.UserIdentity;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.config.RegexLimits;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Holds;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.Topic;
import barnabas.wire.Uuid;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The [TopicCatalogue] over a loop's cluster image. Owned by that loop.
///
/// Regular expressions use RE2, which matches in linear time for any expression. The matches of
/// each expression are cached, and updated as topics are created and deleted.
public final class ClusterTopics implements TopicCatalogue {
  private static final int REGEX_CHARS_MAX = 10_000;
  private static final int KEPT_MAX = 1_000;

  /// Least recently used first.
  private final LinkedHashMap<String, Matching> kept = new LinkedHashMap<>(16, 0.75f, true);

  private final @Nullable AccessPolicy policy;
  private final ToLongFunction<String> heldAgeMaxMs;
  private ClusterImage image;
  private long version;

  /// The last member that was checked, since its topics are checked in a row.
  private Map.@Nullable Entry<String, UserIdentity> decoded;

  /// @param policy null if the node enforces no ACLs
  /// @param heldAgeMaxMs see [#heldAgeMaxMs]; it depends on the broker's defaults
  public ClusterTopics(
      ClusterImage image, @Nullable AccessPolicy policy, ToLongFunction<String> heldAgeMaxMs) {
    this.heldAgeMaxMs = heldAgeMaxMs;
    this.policy = policy;
    this.image = image;
  }

  /// Applies a metadata change.
  public void follow(ClusterDelta delta) {
    image = delta.after();
    decoded = null;
    if (image.acls().mayDifferFrom(delta.before().acls())) {
      version++;
    }
    if (!delta.addsOrRemovesPartitions()) {
      return;
    }
    version++;
    for (Matching matching : kept.values()) {
      delta.deletedTopics().forEach(topic -> matching.names.remove(topic.name()));
      delta.createdTopics().forEach(topic -> matching.addIfMatches(topic.name()));
    }
  }

  @Override
  public @Nullable TopicInfo named(String name) {
    return facts(image.topic(name));
  }

  @Override
  public @Nullable TopicInfo withId(Uuid id) {
    return facts(image.topic(id));
  }

  private static @Nullable TopicInfo facts(@Nullable Topic topic) {
    return topic == null
        ? null
        : new TopicInfo(topic.name(), topic.id(), topic.partitions().size());
  }

  @Override
  public boolean isHeldBy(String topic, String groupId) {
    return Holds.has(image, topic, groupId);
  }

  @Override
  public long heldAgeMaxMs(String topic) {
    return heldAgeMaxMs.applyAsLong(topic);
  }

  @Override
  public boolean namesHold(String topic, String groupId) {
    return Holds.named(image, topic).contains(groupId);
  }

  @Override
  public long offsetsKeptSinceMs(long nowMs) {
    StandbyState standby = StandbyState.of(image);
    return standby.isPrimary() ? standby.sinceMs() : nowMs;
  }

  @Override
  public boolean hasBeenStandby() {
    return StandbyState.of(image).hasBeenStandby();
  }

  @Override
  public SortedSet<String> matching(String regex) {
    Matching matching = kept.get(regex);
    if (matching == null) {
      matching = new Matching(Pattern.compile(regex), new TreeSet<>());
      for (Topic topic : image.topics().values()) {
        matching.addIfMatches(topic.name());
      }
      if (kept.size() >= KEPT_MAX) {
        kept.pollFirstEntry();
      }
      kept.put(regex, matching);
    }
    return Collections.unmodifiableSortedSet(matching.names);
  }

  @Override
  public boolean isVisible(String topic, String principal, String clientHost) {
    String host = clientHost.substring(clientHost.indexOf('/') + 1);
    return policy == null
        || policy
            .decide(
                image.acls(), identity(principal), host, Operation.DESCRIBE, Resource.topic(topic))
            .allowed();
  }

  private UserIdentity identity(String encoded) {
    if (decoded == null || !decoded.getKey().equals(encoded)) {
      decoded = Map.entry(encoded, image.acls().narrow(UserIdentity.decode(encoded)));
    }
    return decoded.getValue();
  }

  @Override
  public @Nullable String faultOf(String regex) {
    String fault = RegexLimits.faultOf(regex, REGEX_CHARS_MAX);
    if (fault != null) {
      return fault;
    }
    try {
      Pattern.compile(regex);
      return null;
    } catch (PatternSyntaxException e) {
      return e.getDescription();
    }
  }

  @Override
  public long version() {
    return version;
  }

  /// The names that a regular expression matches.
  private record Matching(Pattern pattern, TreeSet<String> names) {
    void addIfMatches(String name) {
      if (pattern.matches(name)) {
        names.add(name);
      }
    }
  }
}
