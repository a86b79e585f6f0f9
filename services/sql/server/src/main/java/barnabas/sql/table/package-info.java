/// Keeps the tables of pull queries on disk, in RocksDB.
///
/// Start with [TableFolders].
@org.jspecify.annotations.NullMarked
package barnabas.sql.table;
