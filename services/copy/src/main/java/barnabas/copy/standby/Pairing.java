package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Cause;
import barnabas.copy.cluster.TopicDefinition;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.wire.ErrorCode;
import java.util.HashSet;
import java.util.Set;

/// The rules for which cluster may follow which.
final class Pairing {

  private Pairing() {}

  /// Whether a cluster follows the other one, or has last done so.
  static boolean follows(StandbyState cluster, StandbyState other) {
    return !other.id().isEmpty() && cluster.source().id().equals(other.id());
  }

  /// The same for a cluster that may have lost its id, by a start on files from before its first
  /// standby. The ids of its topics still tell.
  static boolean follows(Site cluster, Site other) {
    StandbyState state = cluster.state();
    return follows(state, other.state()) || (state.hasBeenStandby() && hasTopicOf(cluster, other));
  }

  private static boolean hasTopicOf(Site cluster, Site other) {
    Set<String> ids = new HashSet<>();
    TopicDefinition.withoutConfigs(other.endpoint(), Site::isCopied)
        .forEach(each -> ids.add(each.id()));
    return cluster.topics().values().stream().map(PointTopics::originOf).anyMatch(ids::contains);
  }

  /// Whether one of them has followed the other, or both have followed the same cluster.
  static boolean areRelated(Site one, Site other) {
    String sourceId = one.state().source().id();
    return follows(one, other)
        || follows(other, one)
        || (!sourceId.isEmpty() && sourceId.equals(other.state().source().id()));
  }

  /// @throws ToolFailure unless the standby may copy from this source
  static void requireSource(StandbyState standby, StandbyState source) {
    if (!follows(standby, source)) {
      throw Cause.OTHER_SOURCE.failure(
          "this cluster is the standby of %s, and the source is another cluster, was reinstalled, or was started on files from before the first copy",
          standby.source().address());
    }
    boolean isClosedBySwitch =
        standby.role() == Role.SWITCHING
            && (source.role() == Role.CLOSING || source.role() == Role.CLOSED);
    if (!isClosedBySwitch && !source.isPrimary()) {
      // A switch is under way, so the copier waits.
      throw new ToolFailure(
          ErrorCode.NOT_LEADER_OR_FOLLOWER,
          "the source has the role %s, and is not followed until it is a primary again"
              .formatted(source.role().label()));
    }
  }

  /// A standby's open transactions have no coordinator there, so its points could tear them.
  static void requirePrimary(StandbyState source) {
    if (!source.isPrimary()) {
      throw new ToolFailure(
          "the source is not a primary, but has the role %s; a standby can't follow a standby"
              .formatted(source.role().label()));
    }
  }

  static void requireDistinct(StandbyState one, StandbyState other) {
    if (!one.id().isEmpty() && one.id().equals(other.id())) {
      throw Cause.SAME_CLUSTER.failure("both addresses name the same cluster, or clones of one");
    }
  }
}
