/// The state of queues, which are share groups, their dead letters, and connectors' topics.
///
/// Start with [QueueReport].
@org.jspecify.annotations.NullMarked
package barnabas.admin.queues;
