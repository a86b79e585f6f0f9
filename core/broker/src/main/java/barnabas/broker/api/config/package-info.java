/// Handlers for configs and client quotas.
///
/// Start with [IncrementalAlterConfigsHandler].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.config;
