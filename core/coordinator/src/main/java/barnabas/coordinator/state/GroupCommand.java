package barnabas.coordinator.state;

import barnabas.coordinator.engine.MachineCommand;

/// What is asked of the [StoredGroups] of one partition. Each protocol has commands of its own.
///
/// @param <A> what is answered
@FunctionalInterface
public interface GroupCommand<A> extends MachineCommand<StoredGroups, GroupEvent, A> {}
