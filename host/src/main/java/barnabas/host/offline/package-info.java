/// Access to a log directory without a running node, for the start's check and the commands.
///
/// Start with [FolderCheck].
@org.jspecify.annotations.NullMarked
package barnabas.host.offline;
