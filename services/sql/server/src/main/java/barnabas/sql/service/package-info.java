/// Statement execution: the catalogue, persistent queries, and client queries.
///
/// Start with [SqlService], which implements [Sql] for both protocols.
@org.jspecify.annotations.NullMarked
package barnabas.sql.service;
