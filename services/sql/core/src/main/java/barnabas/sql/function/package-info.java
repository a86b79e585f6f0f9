/// ksqlDB's built-in functions. The same code serves pull queries and queries on Flink.
///
/// Start with [Functions].
@org.jspecify.annotations.NullMarked
package barnabas.sql.function;
