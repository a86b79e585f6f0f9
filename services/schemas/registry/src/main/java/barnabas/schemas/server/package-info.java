/// Runs the registry in a broker, and validates produced records.
///
/// Start with [EmbeddedRegistry].
@org.jspecify.annotations.NullMarked
package barnabas.schemas.server;
