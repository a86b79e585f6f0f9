/// Runs the writer of Iceberg tables, and serves their catalog. Start with [RunningWriter].
@org.jspecify.annotations.NullMarked
package barnabas.host.tables;
