/// The SQL server process. It assembles the service, the engine and the protocols, and delegates
/// authentication and authorization to the broker.
///
/// Start with [Main].
@org.jspecify.annotations.NullMarked
package barnabas.sql.server;
