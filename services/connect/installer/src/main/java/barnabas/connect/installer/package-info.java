/// The process that turns Maven coordinates into folders of jars: `Repositories` finds and fetches
/// them, `LockFile` pins them, and `PluginFolders` lays them out.
@org.jspecify.annotations.NullMarked
package barnabas.connect.installer;
