package barnabas.host.tables;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Admin;
import barnabas.client.GroupAdmin;
import barnabas.client.TopicPartition;
import barnabas.client.Topology;
import barnabas.host.http.HttpUser;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.objects.StoreUrl;
import barnabas.process.Causes;
import barnabas.tables.catalog.CatalogLog;
import barnabas.tables.catalog.TableNames;
import barnabas.tables.catalog.TableStatus;
import barnabas.tables.catalog.TablesReport;
import barnabas.tables.catalog.Warehouse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The broker's view of the tables. It connects at its first use. Thread-safe; its methods block.
public final class CatalogReader {
  private final TableSettings settings;
  private final Supplier<Map<String, Map<String, String>>> enabled;
  private final Predicate<String> exists;
  private final BooleanSupplier isPrimary;
  private final Supplier<String> problem;
  private Map<String, String> client = Map.of();
  private @Nullable CatalogLog log;
  private @Nullable Warehouse warehouse;

  /// @param enabled the configs of the topics that ask for a table
  /// @param exists whether the cluster has a topic
  /// @param problem why this broker's writer does not run; else empty
  public CatalogReader(
      TableSettings settings,
      Supplier<Map<String, Map<String, String>>> enabled,
      Predicate<String> exists,
      BooleanSupplier isPrimary,
      Supplier<String> problem) {
    this.settings = settings;
    this.enabled = enabled;
    this.exists = exists;
    this.isPrimary = isPrimary;
    this.problem = problem;
  }

  /// A reason can quote a record, so only a topic's readers get it.
  public TablesReport report(HttpUser user) throws IOException {
    Map<String, Map<String, String>> configs = enabled.get();
    Set<String> topics = configs.keySet();
    String trouble = problem.get();
    Map<String, TableStatus> statuses = new TreeMap<>();
    Map<String, Long> ends = Map.of();
    Map<String, List<String>> abandoned = Map.of();
    try {
      var _ = settings.warehouse();
      CatalogLog read = log();
      statuses = read.statuses();
      abandoned = read.abandonedFolders();
      ends = endSums(read.admin(), topics);
      if (!trouble.isEmpty()) {
        failUnwritten(read.admin(), statuses, trouble);
      }
    } catch (IOException | ToolFailure e) {
      trouble = trouble.isEmpty() ? Causes.of(e) : trouble;
    }
    statuses
        .values()
        .removeIf(each -> !topics.contains(each.topic()) && each.contents().location().isEmpty());
    for (var each : configs.entrySet()) {
      TableStatus last = statuses.getOrDefault(each.getKey(), TableStatus.starting(each.getKey()));
      statuses.put(each.getKey(), last.under(each.getValue()));
    }
    TableNames names = names();
    List<TablesReport.TableRow> rows = new ArrayList<>();
    for (TableStatus status : statuses.values()) {
      String topic = status.topic();
      if (user.permissions().allow(Operation.DESCRIBE, Resource.topic(topic))) {
        TableStatus shown =
            !topics.contains(topic) || !isPrimary.getAsBoolean()
                ? status.in(TableStatus.State.STOPPED, "")
                : user.permissions().allow(Operation.READ, Resource.topic(topic))
                    ? status
                    : status.withoutRecords();
        long lag =
            ends.get(topic) instanceof Long end
                    && status.contents().committedMs() >= 0
                    && status.state() != TableStatus.State.BLOCKED
                ? Math.max(0, end - status.contents().offsetSum())
                : -1;
        rows.add(
            new TablesReport.TableRow(
                names.rows(topic),
                shown,
                lag,
                abandoned.getOrDefault(topic, List.of()),
                !exists.test(topic)));
      }
    }
    return new TablesReport(
        trouble,
        !settings.keys().text(TableSettings.CATALOG_CONFIG).isEmpty(),
        names.kind(),
        names.namespace(),
        rows);
  }

  public synchronized void close() {
    if (log != null) {
      log.close();
      log = null;
    }
    if (warehouse != null) {
      warehouse.close();
      warehouse = null;
    }
  }

  TableNames names() throws IOException {
    return settings.names();
  }

  /// Read to its end.
  CatalogLog log() throws IOException {
    return connected(settings.client()).catchUp();
  }

  /// The properties with which a reader finds the warehouse's bucket. Empty if the warehouse's
  /// setting is wrong, which the status and the loading of a table report.
  Map<String, String> storageHints() {
    try {
      return Warehouse.readerProperties(StoreUrl.parse(settings.warehouse()));
    } catch (IOException _) {
      return Map.of();
    }
  }

  synchronized Warehouse warehouse() throws IOException {
    if (warehouse == null) {
      warehouse = Warehouse.open(settings.warehouse());
    }
    return warehouse;
  }

  private synchronized CatalogLog connected(Map<String, String> now) throws IOException {
    if (log == null || !now.equals(client)) {
      close();
      try {
        log = new CatalogLog(now);
      } catch (IllegalArgumentException e) {
        throw new IOException(TableSettings.CLIENT_CONFIG + ": " + e.getMessage(), e);
      }
      client = now;
    }
    return log;
  }

  /// A writer that does not run can't report that. So while this broker can't write tables, those
  /// that it has written last have failed, and all have if no other broker has a writer.
  private void failUnwritten(
      BlockingAdmin admin, Map<String, TableStatus> statuses, String reason) {
    boolean hasWriters =
        admin.groups().stream()
            .anyMatch(
                each -> each.groupId().equals(CatalogLog.TOPIC) && GroupAdmin.hasMembers(each));
    int own = settings.keys().settings().nodeId();
    statuses.replaceAll(
        (_, last) ->
            last.state() == TableStatus.State.RUNNING && (last.node() == own || !hasWriters)
                ? last.in(TableStatus.State.FAILED, reason)
                : last);
  }

  /// Without the topics that have an offline partition.
  private static Map<String, Long> endSums(BlockingAdmin admin, Set<String> topics) {
    Topology topology = admin.ask((one, reply) -> one.describe(List.copyOf(topics), reply));
    Map<TopicPartition, Long> asked = new TreeMap<>();
    for (Topology.Topic topic : topology.topics().values()) {
      if (Lookups.online(topic).equals(topic)) {
        topic
            .partitions()
            .forEach(
                each -> asked.put(new TopicPartition(topic.name(), each.index()), Admin.LATEST));
      }
    }
    SortedMap<TopicPartition, Long> ends = admin.ask((one, reply) -> one.listOffsets(asked, reply));
    Map<String, Long> sums = new TreeMap<>();
    ends.forEach((partition, end) -> sums.merge(partition.topic(), end, Long::sum));
    return sums;
  }
}
