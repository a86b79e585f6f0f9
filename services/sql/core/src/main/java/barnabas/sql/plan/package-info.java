/// The query planner: validates a query against its streams and tables, and makes it executable.
///
/// Start with [Planner] for push and persistent queries, and [PullQuery] for pull queries.
@org.jspecify.annotations.NullMarked
package barnabas.sql.plan;
