/// What `__consumer_offsets` holds of groups, as values, and the events that change it. Pure.
///
/// [StoredGroups] is the state of one partition: a group is a [ClassicGroup] or a [ConsumerGroup],
/// and may have [StoredOffsets]. It changes by [GroupEvent]s only, which are records of the
/// partition. Whoever wants a change hands in a [GroupCommand], which is decided on the newest
/// state.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.state;
