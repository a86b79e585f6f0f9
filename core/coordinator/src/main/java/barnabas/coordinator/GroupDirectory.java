package barnabas.coordinator;

import barnabas.coordinator.classic.ClassicGroups;
import barnabas.coordinator.classic.LiveGroup;
import barnabas.coordinator.consumer.TargetAssignments;
import barnabas.coordinator.membership.CoordinatorContext;
import barnabas.coordinator.state.ClassicGroup;
import barnabas.coordinator.state.ConsumerGroup;
import barnabas.coordinator.state.GroupState;
import barnabas.coordinator.state.ShareGroup;
import barnabas.coordinator.state.StreamsGroup;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Looks up the groups of one coordinator across all types: their ids, states and subscribed
/// topics. Owned by the coordinator's loop.
record GroupDirectory(
    CoordinatorContext context, ClassicGroups classicGroups, TargetAssignments targets) {
  static final String CLASSIC = "classic";

  /// Every group, in order.
  SortedSet<String> groupIds() {
    SortedSet<String> all = context.stored().groupIds();
    classicGroups.all().forEach(group -> all.add(group.id));
    return Collections.unmodifiableSortedSet(all);
  }

  /// The state of a group.
  GroupState state(String groupId) {
    LiveGroup live = classicGroups.group(groupId);
    if (live != null && live.isRebalancing()) {
      return GroupState.PREPARING_REBALANCE;
    }
    if (context.stored().share(groupId) instanceof ShareGroup share) {
      return share.state();
    }
    if (context.stored().streams(groupId) instanceof StreamsGroup streams) {
      return streams.state();
    }
    ConsumerGroup consumer = context.stored().consumer(groupId);
    if (!consumer.isNothing()) {
      return consumer.state();
    }
    ClassicGroup classic = context.stored().group(groupId);
    if (classic != null) {
      return classic.state();
    }
    return context.stored().knows(groupId) ? GroupState.EMPTY : GroupState.DEAD;
  }

  /// Whether it is a group of the consumer protocol, with members or without.
  boolean isConsumer(String groupId) {
    return !context.stored().consumer(groupId).isNothing();
  }

  boolean isShare(String groupId) {
    return context.stored().share(groupId) != null;
  }

  boolean isStreams(String groupId) {
    return context.stored().streams(groupId) != null;
  }

  /// Whether the group's type keeps consumers from joining. An empty streams group is converted.
  boolean excludesConsumers(String groupId) {
    return isShare(groupId) || context.stored().hasStreamsMembers(groupId);
  }

  /// The group's type, as ListGroups names it.
  String type(String groupId) {
    if (isStreams(groupId)) {
      return "streams";
    }
    return isShare(groupId) ? "share" : isConsumer(groupId) ? "consumer" : CLASSIC;
  }

  /// Whether the topics that the group's members subscribe to are known.
  boolean hasKnownSubscriptions(String groupId) {
    LiveGroup live = classicGroups.group(groupId);
    return isConsumer(groupId) || isStreams(groupId) || (live != null && live.hasConsumers());
  }

  /// The topics that a group's members subscribe to.
  Predicate<String> subscribedTopics(String groupId) {
    if (context.stored().streams(groupId) instanceof StreamsGroup streams) {
      return streams::reads;
    }
    ConsumerGroup consumer = context.stored().consumer(groupId);
    if (consumer.isNothing()) {
      LiveGroup live = classicGroups.group(groupId);
      return live == null ? topic -> false : live.subscribedTopics();
    }
    SortedSet<String> names = new TreeSet<>();
    consumer.members().values().forEach(member -> names.addAll(targets.names(member)));
    return names::contains;
  }
}
