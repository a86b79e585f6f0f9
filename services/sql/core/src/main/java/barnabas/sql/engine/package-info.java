/// What runs queries that keep state or outlive their client, and what it is given.
@org.jspecify.annotations.NullMarked
package barnabas.sql.engine;
