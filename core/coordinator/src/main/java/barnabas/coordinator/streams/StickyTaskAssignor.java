package barnabas.coordinator.streams;

import static java.util.Objects.requireNonNull;

import barnabas.coordinator.schema.StreamsMemberValue;
import barnabas.coordinator.schema.StreamsMemberValue.Task;
import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Computes the target tasks of a group's members. An instance serves one computation.
///
/// Active tasks are balanced: the counts of two members differ by at most one, and the remainder is
/// spread over the processes. Within that limit a task stays with its member, or else goes to its
/// standby, or else to a process that has its state. A process has at most one copy of a task.
/// Standby tasks prefer processes whose rack tags differ from those of the task's other copies.
final class StickyTaskAssignor {
  static final String NAME = "sticky";

  private static final Comparator<Member> BY_LOAD =
      Comparator.<Member>comparingInt(member -> member.tasks.size())
          .thenComparingDouble(
              member -> (double) member.process.tasks / member.process.members.size());

  private final List<Member> members = new ArrayList<>();
  private final Map<String, Instance> processes = new HashMap<>();
  private final Map<Task, List<Member>> copies = new HashMap<>();
  private final Map<Task, List<Member>> former = new HashMap<>();
  private final Map<Task, Set<Instance>> state = new HashMap<>();
  private final List<String> rackTags;

  /// The active tasks that every member gets, and the number of members that get one more.
  private int share;

  private int remainder;
  private int remainderLeft;

  /// @param local the tasks of which a member has reported local state, as active ones
  StickyTaskAssignor(
      SortedMap<String, StreamsMemberValue> group,
      Function<String, Collection<Task>> local,
      List<String> rackTags) {
    this.rackTags = rackTags;
    group.forEach(
        (id, value) -> {
          Instance process = processes.computeIfAbsent(value.processId(), _ -> new Instance());
          var member = new Member(id, process, new ArrayList<>());
          members.add(member);
          process.members.add(member);
          value.tags().forEach(tag -> process.tags.put(tag.key(), tag.value()));
          local.apply(id).forEach(task -> addState(task, process));
          for (Task task : value.target()) {
            former.computeIfAbsent(task, _ -> new ArrayList<>()).add(member);
            addState(task.withStandby(false), process);
          }
        });
  }

  /// The sorted target of each member.
  ///
  /// @param tasks all tasks as active ones, sorted
  SortedMap<String, List<Task>> assign(List<Task> tasks, Predicate<Task> stateful, int standbys) {
    SortedMap<String, List<Task>> targets = new TreeMap<>();
    if (!members.isEmpty()) {
      assignActive(tasks);
      Invariant.equal(copies.size(), tasks.size(), "each task must be active", "a streams group");
      assignStandby(
          tasks.stream().filter(stateful).toList(), Math.min(standbys, processes.size() - 1));
    }
    for (Member member : members) {
      targets.put(member.id, member.tasks.stream().sorted(Tasks.ORDER).toList());
    }
    return targets;
  }

  private void addState(Task task, Instance process) {
    state.computeIfAbsent(task, _ -> new LinkedHashSet<>()).add(process);
  }

  /// The members whose former target has the task in this role.
  private List<Member> former(Task task, boolean standby) {
    return former.getOrDefault(task.withStandby(standby), List.of());
  }

  private void assignActive(List<Task> tasks) {
    share = tasks.size() / members.size();
    remainder = tasks.size() % members.size();
    remainderLeft = remainder;
    // In this order a member that has too many keeps some of each subtopology.
    List<Task> byPartition =
        tasks.stream().sorted(Comparator.comparingInt(Task::partition)).toList();
    byPartition.forEach(task -> activate(task, former(task, false).stream()));
    for (Task task : tasks) {
      activate(task, former(task, true).stream());
      activate(
          task, state.getOrDefault(task, Set.of()).stream().flatMap(each -> each.members.stream()));
    }
    tasks.forEach(task -> activate(task, members.stream()));
  }

  /// Gives a task without an owner to the least loaded candidate that has room, if any.
  private void activate(Task task, Stream<Member> candidates) {
    if (copies.containsKey(task)) {
      return;
    }
    Member chosen = candidates.filter(this::hasRoom).min(BY_LOAD).orElse(null);
    if (chosen != null) {
      if (chosen.tasks.size() == share) {
        remainderLeft--;
        chosen.process.remainder++;
      }
      give(task, false, chosen);
    }
  }

  private boolean hasRoom(Member member) {
    Instance process = member.process;
    return member.tasks.size() < share
        || (member.tasks.size() == share
            && remainderLeft > 0
            && process.remainder
                < Math.ceilDiv((long) remainder * process.members.size(), members.size()));
  }

  private void assignStandby(List<Task> stateful, int standbys) {
    int quota = Math.ceilDiv(copies.size() + stateful.size() * standbys, members.size());
    // Copies that stay are placed first, so that those that move don't take their room.
    for (boolean onlyStaying : List.of(true, false)) {
      for (Task task : stateful) {
        List<Member> had = new ArrayList<>(former(task, true));
        had.addAll(former(task, false));
        Predicate<Member> stays = each -> each.tasks.size() < quota && had.contains(each);
        List<Member> holders = requireNonNull(copies.get(task));
        // Without rack tags no other member can be better than one that keeps its copy.
        List<Member> candidates = onlyStaying && rackTags.isEmpty() ? had : members;
        while (holders.size() <= standbys) {
          Member best =
              candidates.stream()
                  .filter(each -> holders.stream().noneMatch(one -> one.process == each.process))
                  .min(
                      Comparator.<Member>comparingInt(each -> sharedTags(each, holders))
                          .thenComparing(each -> !stays.test(each))
                          .thenComparing(BY_LOAD)
                          .thenComparing(each -> !had.contains(each)))
                  .orElse(null);
          if (best == null || (onlyStaying && !stays.test(best))) {
            break;
          }
          give(task, true, best);
        }
      }
    }
  }

  /// In how many rack tags a member equals the holders of a task.
  private int sharedTags(Member member, List<Member> holders) {
    int shared = 0;
    for (String tag : rackTags) {
      String own = member.process.tags.getOrDefault(tag, "");
      for (Member holder : holders) {
        shared += own.equals(holder.process.tags.getOrDefault(tag, "")) ? 1 : 0;
      }
    }
    return shared;
  }

  private void give(Task task, boolean standby, Member member) {
    member.tasks.add(task.withStandby(standby));
    member.process.tasks++;
    copies.computeIfAbsent(task, _ -> new ArrayList<>()).add(member);
  }

  /// @param tasks its new target so far
  private record Member(String id, Instance process, List<Task> tasks) {}

  /// A process of the application. Its members share one state directory.
  private static final class Instance {
    private final List<Member> members = new ArrayList<>();
    private final Map<String, String> tags = new HashMap<>();
    private int tasks;
    private int remainder;
  }
}
