/// Runs a coordinator as a single-threaded state machine over one partition of an internal topic.
/// Owned by the partition's loop.
///
/// For each command, [MachineCommand#decide] returns events and a response. The events are appended
/// to the [EventLog] and applied immediately; the response is sent when they are committed. So the
/// next command is decided on the latest state, while every response waits until all state that it
/// depends on is committed, even for a read-only or repeated command. The same [Machine#apply] runs
/// live and at replay.
///
/// Start with [Engine]. It never reorders responses, and never responds from state that may still
/// be lost. After a loss it rejects commands until the state is reloaded. [PartitionEvents] is the
/// broker's event log; a [RecordCodec] turns events into records.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.engine;
