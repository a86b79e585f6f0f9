/// The process that turns Maven coordinates into folders of jars.
///
/// Start with [PluginFolders], which lays them out. [Repositories] resolves and downloads the jars,
/// and [LockFile] pins them.
@org.jspecify.annotations.NullMarked
package barnabas.connect.installer;
