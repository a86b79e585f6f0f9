/// Handlers that write, read, list and delete records.
///
/// Start with [ProduceHandler].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.records;
