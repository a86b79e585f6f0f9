/// The connection options that commands share, and queries of single nodes.
///
/// Start with [ConnectionOptions].
@org.jspecify.annotations.NullMarked
package barnabas.tools.connection;
