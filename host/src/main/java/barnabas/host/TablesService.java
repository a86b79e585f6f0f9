package barnabas.host;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.host.child.RunningService;
import barnabas.host.config.ServerSettings;
import barnabas.host.http.HttpUser;
import barnabas.host.node.CatalogProvider;
import barnabas.host.tables.CatalogReader;
import barnabas.host.tables.RestCatalog;
import barnabas.host.tables.RunningInspector;
import barnabas.host.tables.RunningWriter;
import barnabas.host.tables.TableSettings;
import barnabas.host.tables.WarehouseStorage;
import barnabas.http.Admission;
import barnabas.http.Endpoint;
import barnabas.http.HttpError;
import barnabas.http.jetty.JettyExchange;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.config.ConfigRange;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.RecoveredImage;
import barnabas.process.ServiceState;
import barnabas.tables.catalog.WriterOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The writer of Iceberg tables runs while a topic has one. Its status says why it does not run, or
/// is empty.
final class TablesService extends Service<String> implements CatalogProvider {
  private volatile Map<String, Map<String, String>> tables = Map.of();
  private volatile Function<String, Map<String, String>> topicConfigs = _ -> Map.of();
  private volatile Predicate<String> topicExists = _ -> true;
  private final @Nullable Path inspectorJars;
  private volatile @Nullable RestCatalog catalog;
  private final @Nullable WarehouseStorage warehouse;

  TablesService(ServerSettings settings) {
    boolean off = TableSettings.isOff(settings);
    Path jars = Services.jars("barnabas.tables", settings);
    super(
        new Description(
            "iceberg",
            "The table writer",
            "Tables are written only if another broker can; './barnabas tables list' shows their lag.",
            false),
        jars,
        Services.obstacle(jars, "Iceberg tables", off ? TableSettings.WAREHOUSE + " is off" : ""));
    boolean writes = !off && jars != null && Files.isDirectory(jars);
    inspectorJars = writes ? jars : null;
    warehouse =
        writes
            ? new WarehouseStorage(
                () -> context() instanceof Context on ? new TableSettings(on.keys()) : null)
            : null;
  }

  /// Null if this broker writes no tables.
  @Nullable WarehouseStorage warehouse() {
    return warehouse;
  }

  @Override
  boolean isWanted(Map<String, String> configs, ClusterImage image) {
    return !tables.isEmpty();
  }

  /// Finds the topics with a table, and their configs. A table waits for the end of an import.
  void findTables(Map<String, String> configs, ClusterImage image) {
    Map<String, Map<String, String>> found = new TreeMap<>();
    for (var each : image.configs().entrySet()) {
      Map<String, String> own = each.getValue();
      if (each.getKey().kind() == ConfigResource.Kind.TOPIC
          && ConfigRange.isTrue(own, TopicSettings.TABLE)
          && own.getOrDefault(TopicSettings.IMPORT_SOURCE, "").isBlank()) {
        found.put(each.getKey().name(), forWriter(own, configs, image));
      }
    }
    tables = found;
    topicExists = topic -> image.topic(topic) != null;
    topicConfigs =
        topic ->
            forWriter(
                requireNonNullElse(image.configs().get(ConfigResource.topic(topic)), Map.of()),
                configs,
                image);
    if (warehouse != null) {
      warehouse.follow(image);
    }
  }

  /// A topic's own configs, with the broker's defaults and the cluster's facts that a table needs.
  private static Map<String, String> forWriter(
      Map<String, String> own, Map<String, String> configs, ClusterImage image) {
    Map<String, String> all = new TreeMap<>(own);
    all.putIfAbsent("cleanup.policy", configs.getOrDefault("log.cleanup.policy", ""));
    all.putIfAbsent(
        "max.compaction.lag.ms", configs.getOrDefault("log.cleaner.max.compaction.lag.ms", ""));
    all.putIfAbsent(
        "delete.retention.ms", configs.getOrDefault("log.cleaner.delete.retention.ms", ""));
    all.put(WriterOptions.FINALIZED, "" + Features.reached(image, Features.OWNERSHIP_LEVEL));
    all.put(
        WriterOptions.RECOVERIES,
        "" + (RecoveredImage.recoveries(image) + image.remoteLogs().tables().token().generation()));
    return all;
  }

  @Override
  RunningService<String> start(Path directory, Context on) {
    return new RunningWriter(
        directory,
        new TableSettings(on.keys()),
        () -> tables,
        requireNonNull(warehouse),
        on::readImage,
        on.meter());
  }

  @Override
  String statusOf(ServiceState state, String reason) {
    return reason;
  }

  @Override
  public synchronized Endpoint<JettyExchange> catalog(Admission<HttpUser> admission) {
    RestCatalog open = catalog;
    if (open == null) {
      if (!(context() instanceof Context on)) {
        throw new HttpError(503, "The broker is starting.");
      }
      open =
          new RestCatalog(
              admission,
              new CatalogReader(
                  new TableSettings(on.keys()),
                  () -> tables,
                  topic -> topicExists.test(topic),
                  this::isPrimary,
                  () -> requireNonNullElse(status(""), "it was not started by the launcher")),
              new RunningInspector(
                  inspectorJars, new TableSettings(on.keys()), topic -> topicConfigs.apply(topic)));
      catalog = open;
    }
    return open;
  }

  @Override
  void stop() {
    super.stop();
    if (catalog instanceof RestCatalog open) {
      open.reader().close();
      open.inspector().close();
    }
  }
}
