/// The checkers of queues (share groups). Start with [QueueHistory], which records what workers
/// send and receive, and with [QueueChecker].
@org.jspecify.annotations.NullMarked
package barnabas.sim.queue;
