/// The messages of replication and repair between brokers, generated from `src/main/schema`.
///
/// Start with [Poll].
@org.jspecify.annotations.NullMarked
package barnabas.replica.schema;
