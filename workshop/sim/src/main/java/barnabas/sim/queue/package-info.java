/// The checkers of queues (share groups). Start at [QueueHistory], which records what workers send
/// and receive, and at [QueueChecker].
@org.jspecify.annotations.NullMarked
package barnabas.sim.queue;
