package barnabas.sql.function;

/// The built-in aggregate functions.
final class AggregateFunctions {
  static final FunctionCatalog CATALOG = new FunctionCatalog("AGGREGATE");

  private static final String OF_REALS = "(x DOUBLE) -> DOUBLE";

  /// One value more than a result can have, so that the excess is noticed.
  private static final int KEPT_MAX = Fold.VALUES_MAX + 1;

  static {
    numbers(CATALOG);
    values(CATALOG);
  }

  private AggregateFunctions() {}

  private static void numbers(FunctionCatalog c) {
    c.aggregate("COUNT", "The number of rows, or of values that are not NULL.")
        .folded("([value ANY]) -> BIGINT", Sums.Count::new);
    c.aggregate(
            "COUNT_DISTINCT",
            "The number of distinct values; an estimate from 2,048 on. For streams only.")
        .folded("(value ANY) -> BIGINT", DistinctCount::new);
    c.aggregate("SUM", "The sum; NULL without values.")
        .folded("(x NUMBER) -> NUMBER", b -> new CountedAggregate(b, Sums.sum(b), 1));
    c.aggregate("SUM_LIST", "The sum of the elements of all arrays; NULL without arrays.")
        .folded(
            "(array ARRAY<NUMBER>) -> NUMBER",
            b -> new CountedAggregate(b, new Sums.OfElements(b), 1));
    c.aggregate("AVG", "The mean; NULL without values.")
        .folded(OF_REALS, b -> new CountedAggregate(b, Sums.mean(b), 1));
    c.aggregate("STDDEV_SAMPLE", "The sample standard deviation; NULL with fewer than two values.")
        .folded(OF_REALS, b -> new CountedAggregate(b, new Moments(b), 2));
    c.synonym("STDDEV_SAMP", "STDDEV_SAMPLE");
    c.aggregate(
            "CORRELATION",
            "Pearson's coefficient of the rows that have both; NULL with fewer than two.")
        .folded("(x DOUBLE, y DOUBLE) -> DOUBLE", b -> new CountedAggregate(b, new Moments(b), 2));
  }

  private static void values(FunctionCatalog c) {
    c.aggregate("ATTR", "The value that all rows have. NULL if they differ, or if one has NULL.")
        .folded("(value T) -> T", SoleValue::new);
    c.aggregate("MIN", "The least value. For streams only.")
        .folded(
            "(value ORDERED) -> ORDERED", b -> new OrderedAggregates.Extreme(b, Order.ASCENDING));
    c.aggregate("MAX", "The greatest value. For streams only.")
        .folded(
            "(value ORDERED) -> ORDERED", b -> new OrderedAggregates.Extreme(b, Order.DESCENDING));
    c.aggregate(
            "TOPK",
            "The k greatest values; with other columns, as structs of sort_col, col0, col1 and so on. For streams only.")
        .folded(
            "(value ORDERED, other ANY..., k INTEGER) -> ARRAY<ORDERED>",
            b -> OrderedAggregates.Top.of(b, false));
    c.aggregate("TOPKDISTINCT", "The k greatest distinct values. For streams only.")
        .folded(
            "(value ORDERED, k INTEGER) -> ARRAY<ORDERED>", b -> OrderedAggregates.Top.of(b, true));
    c.aggregate("COLLECT_LIST", "The values, NULL included. Fails beyond 1,000.")
        .folded("(value T) -> ARRAY<T>", b -> new CollectingAggregates.All(b, KEPT_MAX));
    c.aggregate(
            "COLLECT_SET",
            "The distinct values, NULL included. Fails beyond 1,000. For streams only.")
        .folded("(value T) -> ARRAY<T>", b -> new CollectingAggregates.Listed(b, true, KEPT_MAX));
    c.aggregate("HISTOGRAM", "How often each value occurs. Fails beyond 1,000 distinct values.")
        .folded(
            "(value STRING) -> MAP<STRING, BIGINT>",
            b -> new CollectingAggregates.Histogram(b, KEPT_MAX));
    byOffset(
        c.aggregate("EARLIEST_BY_OFFSET", "The first value, or the first n. For streams only."),
        false);
    byOffset(
        c.aggregate("LATEST_BY_OFFSET", "The last value, or the last n. For streams only."), true);
  }

  private static void byOffset(FunctionEntry entry, boolean latest) {
    entry
        .folded(
            "(value T, [ignore_nulls BOOLEAN]) -> T",
            b -> new OrderedAggregates.ByOffset(b, latest, false))
        .folded(
            "(value T, n INTEGER, [ignore_nulls BOOLEAN]) -> ARRAY<T>",
            b -> new OrderedAggregates.ByOffset(b, latest, true));
  }
}
