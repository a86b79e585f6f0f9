/// Reads, writes, commits and maintains the files of a table, with Iceberg's library. Start with
/// [PinnedTable].
@org.jspecify.annotations.NullMarked
package barnabas.tables.files;
