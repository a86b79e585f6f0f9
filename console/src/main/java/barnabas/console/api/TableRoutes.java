package barnabas.console.api;

import barnabas.console.http.Call;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.host.node.CatalogProvider;
import barnabas.host.node.ConsoleProvider;
import barnabas.host.tables.RestCatalog;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.TablesReport;
import barnabas.tables.catalog.TablesReport.TableRow;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The route for a topic's Iceberg table. The topic's settings start and stop it.
record TableRoutes(ConsoleProvider.Context context) {
  /// @param problem why this broker writes no tables; else empty
  /// @param group has the writer's offsets
  /// @param readers by program, the line that reads the table
  record TopicTable(
      String problem,
      @Nullable TableRow table,
      String errorTable,
      String group,
      Map<String, String> readers) {}

  void addTo(Routes routes) {
    routes.reads(
        "GET topics/{topic}/table",
        "Describes a topic's Iceberg table.",
        TopicTable.class,
        this::describe);
  }

  private TopicTable describe(Call call) throws IOException {
    String topic = call.user().topic(call.path("topic")).name();
    if (!(context.tables() instanceof CatalogProvider tables)) {
      throw new ApiError(404, "This broker has no tables.");
    }
    TablesReport report =
        ((RestCatalog) tables.catalog(context.admission())).reader().report(call.user().caller());
    String scheme = context.listener().tls() == null ? "http://" : "https://";
    return new TopicTable(
        report.problem(),
        report.table(topic),
        new TableNames(report.namespace()).errors(topic),
        TableNames.group(topic),
        report.readers(scheme + call.request().header("Host") + CatalogProvider.PATH, topic));
  }
}
