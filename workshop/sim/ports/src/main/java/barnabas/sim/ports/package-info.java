/// Simulated implementations of the ports in `barnabas.world`. They run in one thread, from one
/// seed, on one event queue ordered by (time, sequence). Owned by the thread that drives the
/// simulation, usually a test. Start with [SimWorld].
///
/// A world has nodes. A node has loops, disks, a network, workers and a wall clock. Killing a node
/// or cutting its power ends the current *process run*: its loops, timers, messages and connections
/// vanish, while its disk contents remain. Ports requested afterwards belong to the next process
/// run, so a test restarts a node by constructing it again.
///
/// Every event is mixed into a rolling hash. The same seed and the same calls give the same hash.
/// Code that depends on real time, threads or hash order breaks this, which a test detects.
@org.jspecify.annotations.NullMarked
package barnabas.sim.ports;
