package barnabas.coordinator.state;

import barnabas.coordinator.engine.MachineCommand;

/// A command on the [StoredGroups] of one partition. Each group protocol defines its own commands.
///
/// @param <A> the response
@FunctionalInterface
public interface GroupCommand<A> extends MachineCommand<StoredGroups, GroupEvent, A> {}
