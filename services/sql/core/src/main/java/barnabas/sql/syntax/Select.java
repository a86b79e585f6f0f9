package barnabas.sql.syntax;

import barnabas.sql.type.Language;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A query.
///
/// @param from null for a row of constants
/// @param limit -1 without one
public record Select(
    boolean distinct,
    List<Item> items,
    @Nullable From from,
    List<Join> joins,
    @Nullable Window window,
    @Nullable Expression where,
    List<Expression> groupBy,
    List<Expression> partitionBy,
    @Nullable Expression having,
    Emit emit,
    List<Order> orderBy,
    int limit,
    Language language)
    implements Statement {

  /// Without EMIT, a query from a client ends by itself.
  public enum Emit {
    NONE,
    CHANGES,
    FINAL
  }

  /// What stands between two commas behind SELECT.
  public sealed interface Item {}

  /// An expression.
  ///
  /// @param asNumber if it ends in a name such as `2x`: the item with a number and an alias there,
  ///   which counts if there is no such column
  public record Single(Expression value, @Nullable String alias, @Nullable Single asNumber)
      implements Item {}

  /// `*`, or `source.*`.
  public record All(String source) implements Item {}

  /// `struct->*`
  public record AllFields(Expression struct) implements Item {}

  /// @param name of a stream or table, in upper case unless it was quoted
  /// @param topic the same as it was typed
  public record From(String name, String topic, String alias) {}

  /// @param keepsLeft whether a left row without a partner gives a row: LEFT and FULL
  public record Join(
      From right, boolean keepsLeft, boolean keepsRight, @Nullable Within within, Expression on) {}

  /// How long before and after a left row its partner may be.
  ///
  /// @param graceMs -1 without GRACE PERIOD
  public record Within(long beforeMs, long afterMs, long graceMs) {}

  /// @param type TUMBLING, HOPPING or SESSION
  /// @param sizeMs of a session, the gap
  /// @param retentionMs -1 without RETENTION
  /// @param graceMs -1 without GRACE PERIOD
  public record Window(String type, long sizeMs, long advanceMs, long retentionMs, long graceMs) {}

  public record Order(Expression value, boolean descending, boolean nullsFirst) {}

  /// Its streams and tables, from left to right.
  public List<From> sources() {
    return Stream.concat(Stream.ofNullable(from), joins.stream().map(Join::right)).toList();
  }
}
