package barnabas.tools.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.client.TopicPartition;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.metadata.schema.StagedPoint;
import barnabas.tools.transfer.Endpoint;
import barnabas.tools.transfer.GroupOffsets;
import barnabas.tools.transfer.KeptGroups;
import barnabas.tools.transfer.Notes;
import barnabas.tools.transfer.TopicDefinition;
import barnabas.wire.ErrorCode;
import barnabas.wire.ListGroupsResponse;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a promotion would find on the standby. Reading it changes nothing, and needs no source.
///
/// @param point the last one; null until the first copy is complete
/// @param incomplete the partitions that lack records of that point
/// @param uncovered the topics that are newer than that point, and have what was copied so far
/// @param busyGroups those that have members here, and so refuse the offsets of that point
record PromotionPlan(
    StandbyState state,
    @Nullable StagedPoint point,
    SortedSet<TopicPartition> incomplete,
    List<String> uncovered,
    SortedSet<String> busyGroups) {

  private static final int ATTEMPTS_MAX = 5;

  static PromotionPlan of(Site site) {
    for (int attempt = 1; ; attempt++) {
      try {
        return read(site);
      } catch (ToolFailure failure) {
        // A running copier deletes the entries of its earlier points.
        if (failure.code() != ErrorCode.OFFSET_NOT_AVAILABLE || attempt == ATTEMPTS_MAX) {
          throw failure;
        }
      }
    }
  }

  private static PromotionPlan read(Site site) {
    StandbyState state = site.state();
    Endpoint standby = site.endpoint();
    Staging staging = Staging.toRead(standby);
    Staging.Stored stored = staging == null ? null : staging.lastPoint();
    if (staging == null || stored == null) {
      return new PromotionPlan(state, null, new TreeSet<>(), List.of(), new TreeSet<>());
    }
    Map<Uuid, TopicDefinition> topics = PointReplay.byId(site.topics().values());
    PointReplay.Preview preview = new PointReplay(standby, staging, stored, topics).preview();
    SortedSet<String> busy = new TreeSet<>();
    for (ListGroupsResponse.ListedGroup group : GroupOffsets.groupsOf(standby)) {
      if (preview.groups().contains(group.groupId()) && !group.groupState().matches("Empty|Dead")) {
        busy.add(group.groupId());
      }
    }
    Map<Uuid, TopicDefinition> uncovered = new HashMap<>(topics);
    stored.point().topics().forEach(each -> uncovered.remove(each.topicId()));
    return new PromotionPlan(
        state,
        stored.point(),
        preview.incomplete(),
        uncovered.values().stream().map(TopicDefinition::name).sorted().toList(),
        busy);
  }

  /// Why the promotion would be refused.
  ///
  /// @param isForced whether torn transactions are accepted
  List<String> obstacles(KeptGroups kept, boolean isForced) {
    List<String> all = new ArrayList<>();
    if (!state.role().mayBecome(Role.PROMOTING)) {
      all.add(whyNoStandby(state));
    } else if (!isForced && (point == null || !incomplete.isEmpty())) {
      all.add(whyTorn(incomplete));
    }
    List<String> busy = busyGroups.stream().filter(group -> !kept.has(group)).toList();
    if (!busy.isEmpty()) {
      all.add(whyBusy(busy));
    }
    return all;
  }

  static String whyNoStandby(StandbyState state) {
    return "this cluster is not a standby, but has the role " + state.role().label();
  }

  /// @param incomplete empty if there is no point
  static String whyTorn(Collection<TopicPartition> incomplete) {
    return (incomplete.isEmpty()
            ? "the first copy is not complete"
            : "the standby has lost records of " + Notes.list(incomplete))
        + ", so transactions may be torn and groups wrong; --force promotes what there is";
  }

  static String whyBusy(Collection<String> groups) {
    return "the groups %s have members here, and so can't get the source's offsets; stop the members, or name the groups with --keep-offsets"
        .formatted(Notes.list(groups));
  }
}
