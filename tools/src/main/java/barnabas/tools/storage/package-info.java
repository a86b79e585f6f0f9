/// The commands that work on the log directories of a stopped node.
///
/// Start with [LogCommand], which only reads. [RecoverCommand] rebuilds a lost quorum.
@org.jspecify.annotations.NullMarked
package barnabas.tools.storage;
