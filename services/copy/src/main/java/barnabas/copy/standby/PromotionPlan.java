package barnabas.copy.standby;

import barnabas.admin.text.ToolFailure;
import barnabas.copy.cluster.Endpoint;
import barnabas.copy.cluster.Names;
import barnabas.copy.state.GroupOffsets;
import barnabas.copy.state.KeptGroups;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.StandbyState.Role;
import barnabas.metadata.schema.StagedGroup;
import barnabas.metadata.schema.StagedPoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The state that a promotion would find on the standby. Reading it changes nothing, and needs no
/// source.
///
/// @param point the last one; null until the first copy is complete, and if it is damaged
/// @param fault why transactions would be torn; empty if none would be
/// @param uncovered the topics that the point does not cover: newer ones, or ones no longer
///   selected
/// @param busyGroups those that have members here, and so refuse the offsets of that point
public record PromotionPlan(
    StandbyState state,
    @Nullable StagedPoint point,
    String fault,
    List<String> uncovered,
    SortedSet<String> busyGroups) {

  static final String NO_POINT = "the first copy is not complete";

  public static PromotionPlan of(Site site) {
    return site.readBesideCopier(PromotionPlan::read, plan -> plan.fault.isEmpty());
  }

  private static PromotionPlan read(Site site) {
    StandbyState state = site.state();
    Endpoint standby = site.endpoint();
    Staging staging = Staging.toRead(standby);
    LastPoint found =
        staging == null ? null : LastPoint.of(standby, staging, () -> site.topics().values());
    if (!(found instanceof LastPoint.Readable last)) {
      String fault = found == null ? NO_POINT : found.fault();
      return new PromotionPlan(state, null, fault, List.of(), new TreeSet<>());
    }
    PointReplay.Preview preview = last.preview();
    SortedSet<String> busy = GroupOffsets.knownToRunIn(standby);
    busy.retainAll(preview.groups().stream().map(StagedGroup::groupId).collect(Collectors.toSet()));
    return new PromotionPlan(
        state,
        last.point(),
        preview.fault(),
        List.copyOf(last.replay().uncovered(last.replay().topics())),
        busy);
  }

  public static boolean isStandby(StandbyState state) {
    return state.role() == Role.STANDBY
        || state.role() == Role.SWITCHING
        || state.role() == Role.PROMOTING;
  }

  /// Why the promotion would be refused.
  ///
  /// @param isForced whether torn transactions are accepted
  public List<String> obstacles(KeptGroups kept, boolean isForced) {
    List<String> all = new ArrayList<>();
    if (state.isPrimary()) {
      all.add(whyNoStandby(state));
    } else if (!isForced && !isStandby(state)) {
      all.add(
          "a switch or a rejoin has closed this cluster; finish or cancel that. If the other cluster is lost, --force opens this one");
    } else if (!isForced && !fault.isEmpty()) {
      all.add(whyTorn(fault));
    }
    List<String> busy = busyGroups.stream().filter(group -> !kept.has(group)).toList();
    if (!busy.isEmpty()) {
      all.add(whyBusy(busy));
    }
    return all;
  }

  /// @throws ToolFailure with the first of the [#obstacles]
  public void require(KeptGroups kept, boolean isForced) {
    List<String> all = obstacles(kept, isForced);
    if (!all.isEmpty()) {
      throw new ToolFailure(all.getFirst());
    }
  }

  public static String whyNoStandby(StandbyState state) {
    return "this cluster is not a standby, but has the role " + state.role().label();
  }

  static String whyTorn(String fault) {
    return fault + ", so transactions may be torn and groups wrong; --force promotes what there is";
  }

  static String whyBusy(Collection<String> groups) {
    return "the groups %s have members here, and so can't get the source's offsets; stop the members, or name the groups with --keep-offsets"
        .formatted(Names.list(groups));
  }
}
