/// Access to the operating system: memory and file limits, CPU time, host names and native calls.
///
/// Start with [HostMeter].
@org.jspecify.annotations.NullMarked
package barnabas.host.os;
