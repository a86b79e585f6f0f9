/// Checks a query against its streams and tables, and makes it runnable.
@org.jspecify.annotations.NullMarked
package barnabas.sql.plan;
