/// Injects the faults of a scenario into processes, disks and links.
///
/// Start with [Cluster].
@org.jspecify.annotations.NullMarked
package barnabas.sim.fault;
