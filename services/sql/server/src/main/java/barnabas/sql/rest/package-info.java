/// Implements ksqlDB's REST API from its documentation. Each request runs on a virtual thread with
/// blocking I/O. docs/develop/sql-rest.md lists the paths, extensions and limits.
///
/// Start with [Routes].
@org.jspecify.annotations.NullMarked
package barnabas.sql.rest;
