/// Console output for all commands: tables, JSON and progress.
///
/// Start with [Terminal].
@org.jspecify.annotations.NullMarked
package barnabas.tools.output;
