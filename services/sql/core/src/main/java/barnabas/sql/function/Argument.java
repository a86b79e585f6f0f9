package barnabas.sql.function;

import barnabas.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// An argument of a call, as the planner knows it. A unit of time, as in `TIMESTAMPADD(DAYS, …)`,
/// is the constant STRING `DAYS`: in the plural, and in upper case.
///
/// @param constant its value if it is a literal, else null
public record Argument(SqlType type, @Nullable Object constant) {}
