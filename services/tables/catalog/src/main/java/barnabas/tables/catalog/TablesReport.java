package barnabas.tables.catalog;

import java.util.List;

/// The answer to `GET /iceberg/status`: the tables of the topics that the user may describe.
///
/// @param problem why this broker writes no tables; else empty
/// @param externalCatalog whether another catalog than the built-in one has the tables
public record TablesReport(
    String problem, boolean externalCatalog, String namespace, List<TableRow> tables) {
  /// One topic's table.
  ///
  /// @param name as `NAMESPACE.TABLE`
  /// @param lag the offsets that are not in the table; -1 if unknown
  public record TableRow(String name, TableStatus status, long lag) {}
}
