/// The state of groups that `__consumer_offsets` stores, and the events that change it. Pure.
///
/// Start with [StoredGroups], the state of one partition: each group is a [ClassicGroup] or a
/// [ConsumerGroup], and may have [StoredOffsets]. It is changed only by [GroupEvent]s, which are
/// the partition's records. To change it, submit a [GroupCommand], which is decided on the latest
/// state.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.state;
