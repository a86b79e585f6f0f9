/// The `Disk` port on real files, and in memory for the testkit.
///
/// Start with [HostDisk].
@org.jspecify.annotations.NullMarked
package barnabas.host.disk;
