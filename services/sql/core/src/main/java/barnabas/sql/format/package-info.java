/// ksqlDB's serialization formats, which convert record keys and values to and from columns.
///
/// Start with [Codecs].
@org.jspecify.annotations.NullMarked
package barnabas.sql.format;
