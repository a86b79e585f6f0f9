/// The SQL shell and its REST client.
///
/// Start with [SqlCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.sql;
