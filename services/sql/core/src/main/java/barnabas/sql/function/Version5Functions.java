package barnabas.sql.function;

/// The aggregate functions that have other results and states in versions 1 to 5 of the SQL
/// language: they give a number for too few values, and ignore values beyond their limit.
final class Version5Functions {
  static final FunctionCatalog CATALOG = new FunctionCatalog("AGGREGATE");

  static {
    CATALOG.aggregate("SUM", "").folded("(x NUMBER) -> NUMBER", Sums::sum);
    CATALOG
        .aggregate("SUM_LIST", "")
        .folded("(array ARRAY<NUMBER>) -> NUMBER", Sums.OfElements::new);
    CATALOG.aggregate("AVG", "").folded("(x DOUBLE) -> DOUBLE", Sums::mean);
    CATALOG.aggregate("STDDEV_SAMPLE", "").folded("(x DOUBLE) -> DOUBLE", Moments::new);
    CATALOG.synonym("STDDEV_SAMP", "STDDEV_SAMPLE");
    CATALOG.aggregate("CORRELATION", "").folded("(x DOUBLE, y DOUBLE) -> DOUBLE", Moments::new);
    CATALOG
        .aggregate("COLLECT_LIST", "")
        .folded("(value T) -> ARRAY<T>", b -> new CollectingAggregates.All(b, Fold.VALUES_MAX));
    CATALOG
        .aggregate("COLLECT_SET", "")
        .folded(
            "(value T) -> ARRAY<T>",
            b -> new CollectingAggregates.Listed(b, true, Fold.VALUES_MAX));
    CATALOG
        .aggregate("HISTOGRAM", "")
        .folded(
            "(value STRING) -> MAP<STRING, BIGINT>",
            b -> new CollectingAggregates.Histogram(b, Fold.VALUES_MAX));
  }

  private Version5Functions() {}
}
