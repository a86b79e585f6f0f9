/// Runs the SQL server in a child process of the broker. No class in this package is loaded until
/// `sql.node` names this broker.
///
/// Start with [SqlSupervisor], which decides when the server runs. [SqlProgram] starts it, and
/// [AuthRequests] answers its authentication and authorization requests.
@org.jspecify.annotations.NullMarked
package barnabas.host.sql;
