/// Elects the SQL server that runs the persistent queries, and keeps the servers' catalogues in
/// step. Start with [Peers].
@org.jspecify.annotations.NullMarked
package barnabas.sql.failover;
