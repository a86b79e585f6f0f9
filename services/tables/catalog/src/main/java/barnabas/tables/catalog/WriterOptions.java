package barnabas.tables.catalog;

/// The names in the broker's startup messages to the writer.
public final class WriterOptions {
  public static final String NODE = "node";
  public static final String WAREHOUSE = "warehouse";
  public static final String NAMESPACE = "namespace";

  /// The prefix of a Kafka client's settings.
  public static final String CLIENT = "client.";

  /// The prefix of a schema registry client's settings.
  public static final String REGISTRY = "registry.";

  /// The prefix of another REST catalog's properties.
  public static final String CATALOG = "catalog.";

  /// Among each table's configs: a number that changes when the cluster is recovered, or takes over
  /// the warehouse.
  public static final String RECOVERIES = "barnabas.recoveries";

  /// Among each table's configs: whether the upgrade from release 0.4 is finalized.
  public static final String FINALIZED = "barnabas.finalized";

  private WriterOptions() {}
}
