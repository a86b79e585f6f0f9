/// Handlers for producer ids and transactions. Most route a request to the transaction coordinator.
///
/// Start with [TransactionCalls].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.transaction;
