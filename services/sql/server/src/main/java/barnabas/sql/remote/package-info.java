/// The SQL server's end of the process that runs Apache Flink.
@org.jspecify.annotations.NullMarked
package barnabas.sql.remote;
