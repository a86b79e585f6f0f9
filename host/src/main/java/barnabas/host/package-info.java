/// The broker process: reads the settings, creates the real disks, network and loops, and runs a
/// node and its services on them.
///
/// Start with [Main], then [Server].
@org.jspecify.annotations.NullMarked
package barnabas.host;
