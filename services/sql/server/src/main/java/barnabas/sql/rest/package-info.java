/// ksqlDB's REST API, as its documentation describes it. Each request has a virtual thread, which
/// blocks. docs/develop/sql-rest.md has the paths, the additions and the limits.
@org.jspecify.annotations.NullMarked
package barnabas.sql.rest;
