/// Kafka Connect, as the broker runs it (docs/adr/0019-connect-runs-in-child-processes.md).
/// `Supervisor` decides when installer and worker run, `JavaPrograms` starts them, and `RestFront`
/// passes requests on to the worker. No class of it is loaded before there is a plugin.
@org.jspecify.annotations.NullMarked
package barnabas.host.connect;
