/// Console output for all commands: tables, JSON, progress, and the failure that becomes an exit
/// code.
///
/// Start with [Terminal].
@org.jspecify.annotations.NullMarked
package barnabas.tools.output;
