/// Runs a coordinator as a single-threaded state machine over one partition of an internal topic.
/// Owned by the partition's loop.
///
/// A [MachineCommand] comes in. [MachineCommand#decide] gives events and an answer. The events are
/// appended to the [EventLog] and applied at once. The answer leaves when they are committed. So
/// the next command is decided on the newest state, while every answer waits until all that it
/// depends on is committed, also the answer to a read-only or repeated command. The same
/// [Machine#apply] runs live and at replay.
///
/// [Engine] is the way in. It never reorders answers and never answers from a state that may still
/// be lost. After a loss it refuses commands until the state has been loaded again.
/// [PartitionEvents] is the event log of a broker; a [RecordCodec] turns events into records.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.engine;
