/// Runs Kafka Connect in child processes of the broker
/// (docs/adr/0019-connect-runs-in-child-processes.md). No class in this package is loaded until a
/// plugin is configured.
///
/// Start with [Supervisor], which decides when the installer and the worker run. [JavaPrograms]
/// starts them, and [RestProxy] forwards REST requests to the worker.
@org.jspecify.annotations.NullMarked
package barnabas.host.connect;
