/// The simulated producers, consumers, groups and admin clients.
///
/// Start with [Client].
@org.jspecify.annotations.NullMarked
package barnabas.sim.workload;
