/// The parser for ksqlDB's statements, written from its documentation.
///
/// Start with [Parser], which produces a [Statement].
@org.jspecify.annotations.NullMarked
package barnabas.sql.syntax;
