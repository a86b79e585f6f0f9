/// Handlers for consumer groups and committed offsets. Each routes a request to the group
/// coordinator.
///
/// Start with [GroupCalls].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.group;
