/// Faults for real processes: kills, pauses, full disks, power cuts and network partitions.
///
/// Start with [Calamities].
@org.jspecify.annotations.NullMarked
package barnabas.chaos.fault;
