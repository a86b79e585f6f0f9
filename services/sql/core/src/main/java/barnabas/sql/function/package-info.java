/// ksqlDB's functions. The same code serves pull queries and queries on Flink.
@org.jspecify.annotations.NullMarked
package barnabas.sql.function;
