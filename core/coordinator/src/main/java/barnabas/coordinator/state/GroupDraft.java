package barnabas.coordinator.state;

import barnabas.world.Invariant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A working copy of a [ConsumerGroup]: collects the events that one command produces, and shows
/// the group with them applied. Owned by that command.
public final class GroupDraft {
  private final Map<Subject, ConsumerEvent> events = new LinkedHashMap<>();
  private ConsumerGroup before;
  private ConsumerGroup group;

  public GroupDraft(ConsumerGroup group) {
    this.before = group;
    this.group = group;
  }

  /// Makes the current group the baseline, since the events so far only convert stored state to
  /// other records.
  public void beginsHere() {
    before = group;
  }

  /// The group without the events.
  public ConsumerGroup before() {
    return before;
  }

  /// Adds an event. Epochs only rise, except that of a member that rejoins or leaves for a while.
  public void add(ConsumerEvent event) {
    requireRising(event);
    Subject subject = subject(event);
    events.remove(subject);
    events.put(subject, event);
    group = group.after(event);
  }

  private void requireRising(ConsumerEvent event) {
    boolean rises =
        switch (event) {
          case ConsumerEvent.GroupStored stored -> stored.epoch() >= group.epoch();
          case ConsumerEvent.TargetStored stored ->
              stored.epoch() >= group.targetEpoch() && stored.epoch() <= group.epoch();
          case ConsumerEvent.CurrentAssignmentStored stored -> {
            int epoch = stored.currentAssignment().epoch();
            yield epoch <= 0 || epoch >= group.currentAssignment(stored.memberId()).epoch();
          }
          case ConsumerEvent.GroupRemoved _ -> true;
          case ConsumerEvent.TargetRemoved _ -> true;
          case ConsumerEvent.MemberStored _ -> true;
          case ConsumerEvent.MemberRemoved _ -> true;
          case ConsumerEvent.TargetOfMemberStored _ -> true;
          case ConsumerEvent.TargetOfMemberRemoved _ -> true;
          case ConsumerEvent.CurrentAssignmentRemoved _ -> true;
        };
    Invariant.check(rises, "an epoch must not decrease", event);
  }

  /// The group with all events applied.
  public ConsumerGroup group() {
    return group;
  }

  /// The events. Of several with the same record key only the last one counts.
  public List<ConsumerEvent> events() {
    return List.copyOf(events.values());
  }

  /// The events as those of the group of that name.
  public List<GroupEvent> groupEvents(String groupId) {
    List<GroupEvent> all = new ArrayList<>();
    events.values().forEach(event -> all.add(new GroupEvent.ConsumerChanged(groupId, event)));
    return all;
  }

  /// Removes all stored state of a member.
  public void removeMember(String memberId) {
    add(new ConsumerEvent.CurrentAssignmentRemoved(memberId));
    add(new ConsumerEvent.TargetOfMemberRemoved(memberId));
    add(new ConsumerEvent.MemberRemoved(memberId));
  }

  /// Removes all stored state of the group.
  public void removeGroup() {
    group.members().keySet().forEach(this::removeMember);
    add(new ConsumerEvent.TargetRemoved());
    add(new ConsumerEvent.GroupRemoved());
  }

  /// The record key of an event.
  private record Subject(Kind kind, String memberId) {}

  private enum Kind {
    GROUP,
    MEMBER,
    TARGET,
    TARGET_OF_MEMBER,
    CURRENT_ASSIGNMENT
  }

  private static Subject subject(ConsumerEvent event) {
    return switch (event) {
      case ConsumerEvent.GroupStored ignored -> new Subject(Kind.GROUP, "");
      case ConsumerEvent.GroupRemoved ignored -> new Subject(Kind.GROUP, "");
      case ConsumerEvent.MemberStored stored -> new Subject(Kind.MEMBER, stored.memberId());
      case ConsumerEvent.MemberRemoved removed -> new Subject(Kind.MEMBER, removed.memberId());
      case ConsumerEvent.TargetStored ignored -> new Subject(Kind.TARGET, "");
      case ConsumerEvent.TargetRemoved ignored -> new Subject(Kind.TARGET, "");
      case ConsumerEvent.TargetOfMemberStored stored ->
          new Subject(Kind.TARGET_OF_MEMBER, stored.memberId());
      case ConsumerEvent.TargetOfMemberRemoved removed ->
          new Subject(Kind.TARGET_OF_MEMBER, removed.memberId());
      case ConsumerEvent.CurrentAssignmentStored stored ->
          new Subject(Kind.CURRENT_ASSIGNMENT, stored.memberId());
      case ConsumerEvent.CurrentAssignmentRemoved removed ->
          new Subject(Kind.CURRENT_ASSIGNMENT, removed.memberId());
    };
  }
}
