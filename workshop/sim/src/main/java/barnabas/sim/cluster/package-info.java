/// The simulated nodes, and the checks on their internal state.
///
/// Start with [BrokerMachine].
@org.jspecify.annotations.NullMarked
package barnabas.sim.cluster;
