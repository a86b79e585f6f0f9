/// ksqlDB's statements, from text to trees. Written from its documentation.
@org.jspecify.annotations.NullMarked
package barnabas.sql.syntax;
