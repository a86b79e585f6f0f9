package barnabas.sql.function;

import barnabas.sql.type.SqlType;
import org.jspecify.annotations.Nullable;

/// An argument of a function call at planning time. A time unit, as in `TIMESTAMPADD(DAYS, …)`, is
/// passed as the constant STRING `DAYS`: plural and upper case.
///
/// @param constant its value if it is a literal, otherwise null
public record Argument(SqlType type, @Nullable Object constant) {}
