/// Reads topics with Barnabas's own client. Only committed records are ever read.
@org.jspecify.annotations.NullMarked
package barnabas.sql.topic;
