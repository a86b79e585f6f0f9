/// Executes statements: the catalogue, persistent queries, and reads that need no engine.
@org.jspecify.annotations.NullMarked
package barnabas.sql.service;
