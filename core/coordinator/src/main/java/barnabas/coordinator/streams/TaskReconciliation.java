package barnabas.coordinator.streams;

import static java.util.Objects.requireNonNull;

import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.schema.StreamsMemberValue.HeldTask;
import barnabas.coordinator.schema.StreamsMemberValue.Task;
import barnabas.coordinator.state.StreamsGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reconciles a member with its target, as the consumer protocol does. The member first revokes the
/// tasks that are not in its target. Once it has confirmed that, it gets the target epoch and the
/// free tasks of its target, and the others as their holders revoke them.
///
/// A task is free if no other member of the same process holds it in any role, since they share its
/// state directory. An active task must also have no other active holder. A member keeps a standby
/// task until it can be promoted, so that the task's state stays open.
///
/// @param memberId the id under which the group has stored the member, if it has
record TaskReconciliation(StreamsGroup group, String memberId) {

  /// Computes the next step, which may change nothing.
  ///
  /// @param owned the tasks that the member is known to have; null if they are unknown
  StreamsMemberValue step(StreamsMemberValue member, int targetEpoch, @Nullable Set<Task> owned) {
    if (StreamsGroup.isReconciled(member, targetEpoch)
        || member.held().stream()
            .anyMatch(held -> held.revoking() && (owned == null || owned.contains(held.task())))) {
      return member;
    }
    Set<Task> target = new HashSet<>(member.target());
    List<HeldTask> marked =
        member.held().stream()
            .filter(held -> !held.revoking())
            .map(
                held ->
                    held.withRevoking(
                        !target.contains(held.task())
                            && !target.contains(held.task().withStandby(false))))
            .toList();
    if (marked.stream().anyMatch(HeldTask::revoking)) {
      return member.withHeld(marked);
    }
    Map<Task, HeldTask> kept = new HashMap<>();
    marked.forEach(held -> kept.put(held.task(), held));
    List<HeldTask> next = new ArrayList<>();
    for (Task task : member.target()) {
      if (kept.get(task) instanceof HeldTask held) {
        next.add(held);
      } else if (isFree(task, member.processId())) {
        next.add(new HeldTask(task, targetEpoch, false));
      } else if (kept.get(task.withStandby(true)) instanceof HeldTask standby) {
        next.add(standby);
      }
    }
    return member
        .withHeld(List.copyOf(next))
        .withEpoch(targetEpoch)
        .withPreviousEpoch(member.epoch() == targetEpoch ? member.previousEpoch() : member.epoch());
  }

  private boolean isFree(Task task, String processId) {
    for (boolean standby : List.of(false, true)) {
      for (String holder : group.holders(task.withStandby(standby)).keySet()) {
        boolean conflicts =
            (!standby && !task.standby())
                || requireNonNull(group.members().get(holder)).processId().equals(processId);
        if (conflicts && !holder.equals(memberId)) {
          return false;
        }
      }
    }
    return true;
  }
}
