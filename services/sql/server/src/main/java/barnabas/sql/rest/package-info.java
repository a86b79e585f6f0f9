/// Implements ksqlDB's REST API from its documentation. Each request runs on a virtual thread with
/// blocking I/O. docs/reference/sql-rest-api.md lists the paths and extensions.
///
/// Start with [Routes].
@org.jspecify.annotations.NullMarked
package barnabas.sql.rest;
