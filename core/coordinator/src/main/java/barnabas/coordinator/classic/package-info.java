/// The classic protocol of groups: JoinGroup, SyncGroup, Heartbeat and LeaveGroup have a class
/// each.
///
/// A group has two parts. Its generation, with members and assignments, is stored: it changes by a
/// [GenerationCommand]. What it waits for (who has asked to join, whose session runs, which request
/// is parked) is a [LiveGroup]: it is never stored, and ends with the leadership. [Rebalances]
/// takes it from one generation to the next.
///
/// Unlike Kafka, a generation is stored as soon as its members are known, before the leader assigns
/// (see `unassigned` in `Offsets.data`). So no number of a generation is ever given out twice, not
/// even across a crash, and what a stale member holds can't be mistaken for what is in force.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.classic;
