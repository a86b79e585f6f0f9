/// SQL's data types and values: casts, comparison and a binary encoding. Types and values are
/// immutable.
///
/// Start with [SqlType].
@org.jspecify.annotations.NullMarked
package barnabas.sql.type;
