/// The commands for Iceberg tables. Start with [TablesCommand].
@org.jspecify.annotations.NullMarked
package barnabas.tools.tables;
