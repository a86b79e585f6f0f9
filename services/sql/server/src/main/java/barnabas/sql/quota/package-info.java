/// Shares one SQL server among its users: applies their client quotas, and schedules their queries
/// fairly.
///
/// Start with [Users].
@org.jspecify.annotations.NullMarked
package barnabas.sql.quota;
