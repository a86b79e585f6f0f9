/// The commands for queues, which are share groups, and their dead letters.
///
/// Start with [QueuesCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.queues;
