/// Access to the operating system: memory and file limits, CPU time and host names.
///
/// Start with [HostMeter].
@org.jspecify.annotations.NullMarked
package barnabas.host.os;
