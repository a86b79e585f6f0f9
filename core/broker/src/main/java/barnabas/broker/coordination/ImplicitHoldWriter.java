package barnabas.broker.coordination;

import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.coordinator.GroupCoordinator;
import barnabas.metadata.command.SetImplicitHolds;
import barnabas.metadata.command.SetImplicitHolds.Change;
import barnabas.metadata.image.ClusterDelta;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.ImplicitHolds;
import barnabas.metadata.image.PartitionId;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the metadata's [ImplicitHolds] equal to the positions of the queues and queries that one
/// loop coordinates. Owned by that loop.
final class ImplicitHoldWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ImplicitHoldWriter.class);
  private static final int TIMEOUT_MS = 5_000;
  private static final long RETRY_MS = 1_000;
  private static final int CHANGES_MAX = 100;

  private final Shard shard;
  private final ControllerClient controller;
  private final TopicCoordinators<GroupCoordinator> groups;

  /// Whether a comparison is scheduled, or its changes are on their way. Another one follows those.
  private boolean busy;

  ImplicitHoldWriter(
      Shard shard, ControllerClient controller, TopicCoordinators<GroupCoordinator> groups) {
    this.shard = shard;
    this.controller = controller;
    this.groups = groups;
  }

  /// A former coordinator's change may arrive late, so each change of the list is checked.
  @SuppressWarnings("ReferenceEquality") // An image shares its unchanged parts.
  void follow(ClusterDelta delta) {
    if (delta.before().implicitHolds() != delta.after().implicitHolds()
        || delta.before().features() != delta.after().features()) {
      compareSoon();
    }
  }

  void compareSoon() {
    if (!busy) {
      busy = true;
      shard.loop().post(this::compare);
    }
  }

  private void compare() {
    List<Change> changes =
        Features.reached(shard.image(), Features.LEADER_HOLDS_LEVEL) ? changes() : List.of();
    busy = !changes.isEmpty();
    if (busy) {
      controller.submit(
          new SetImplicitHolds(
              List.copyOf(changes.subList(0, Math.min(changes.size(), CHANGES_MAX)))),
          TIMEOUT_MS,
          verdict -> {
            if (verdict.refused()) {
              LOG.debug(
                  "the holds of queues and queries are not stored yet: {}", verdict.message());
            }
            shard.loop().after(verdict.refused() ? RETRY_MS : 0, this::compare);
          });
    }
  }

  private List<Change> changes() {
    ClusterImage image = shard.image();
    List<Change> changes = new ArrayList<>();
    for (int partition : groups.loadedHere()) {
      GroupCoordinator coordinator = Objects.requireNonNull(groups.loaded(partition));
      for (String groupId : coordinator.heldOffsets().implicitGroups()) {
        for (Uuid topicId : coordinator.heldOffsets().implicitTopics(groupId)) {
          if (image.topic(topicId) != null
              && !image.implicitHolds().of(topicId).contains(groupId)) {
            changes.add(new Change(topicId, groupId, true));
          }
        }
      }
    }
    image
        .implicitHolds()
        .byTopic()
        .forEach(
            (topicId, groupIds) ->
                groupIds.stream()
                    .filter(groupId -> hasLeft(groupId, topicId))
                    .forEach(groupId -> changes.add(new Change(topicId, groupId, false))));
    return changes;
  }

  private boolean hasLeft(String groupId, Uuid topicId) {
    return groups.partitionOf(groupId) instanceof PartitionId id
        && groups.loaded(id.index()) instanceof GroupCoordinator coordinator
        && !coordinator.heldOffsets().implicitTopics(groupId).contains(topicId);
  }
}
