/// Blocking clients, and the lookups that the commands and the console share.
///
/// Start with [BlockingAdmin].
@org.jspecify.annotations.NullMarked
package barnabas.admin.connection;
