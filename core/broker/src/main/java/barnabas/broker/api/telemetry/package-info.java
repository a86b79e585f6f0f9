/// Handlers for the metrics that clients push (KIP-714).
///
/// Start with [ClientInstance].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.telemetry;
