/// Compiles SQL expressions into typed evaluators over the rows of a source.
///
/// Start with [Compiler].
@org.jspecify.annotations.NullMarked
package barnabas.sql.expression;
