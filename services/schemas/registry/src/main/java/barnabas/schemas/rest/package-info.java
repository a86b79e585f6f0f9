/// Confluent's REST API: routes and permissions.
///
/// Start with [Routes].
@org.jspecify.annotations.NullMarked
package barnabas.schemas.rest;
