/// Streams groups (KIP-1071): the coordinator derives the tasks and internal topics of a Kafka
/// Streams application from its topology, and assigns the tasks to its threads.
///
/// Start with [StreamsHeartbeats]. [TaskLayout] derives the tasks, [StickyTaskAssignor] computes
/// the members' targets, and [TaskReconciliation] moves each member to its target.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.streams;
