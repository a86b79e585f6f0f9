/// The state of queues, which are share groups, and their dead letters.
///
/// Start with [QueueReport].
@org.jspecify.annotations.NullMarked
package barnabas.admin.queues;
