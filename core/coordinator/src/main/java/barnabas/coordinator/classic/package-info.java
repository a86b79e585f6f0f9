/// The classic group protocol, with one class each for JoinGroup, SyncGroup, Heartbeat and
/// LeaveGroup. Start with [Rebalances], which takes a group from one generation to the next.
///
/// A group has two parts. Its generation, with members and assignments, is stored and changed by a
/// [GenerationCommand]. Its transient state (joining members, sessions, delayed requests) is a
/// [LiveGroup], which is never stored and is lost with the leadership.
///
/// Unlike in Kafka, a generation is stored as soon as its members are known, before the leader
/// assigns (see `unassigned` in `Offsets.data`). So a generation id is never reused, even after a
/// crash, and a stale member's generation cannot be mistaken for the current one.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.classic;
