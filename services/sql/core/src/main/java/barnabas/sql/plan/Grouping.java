package barnabas.sql.plan;

import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.HeapSizes;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.function.Aggregate;
import barnabas.sql.function.Definition;
import barnabas.sql.function.Functions;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Select;
import barnabas.sql.type.Evaluation;
import barnabas.sql.type.Language;
import barnabas.sql.type.Packed;
import barnabas.sql.type.PackedReader;
import barnabas.sql.type.PackedWriter;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The compiled GROUP BY and aggregates of a query. A group's row has the keys, the aggregates,
/// ROWTIME and, if windowed, the window's start and end.
final class Grouping {
  /// A group is read and written whole for each of its rows, so a larger one would stall Flink, and
  /// then fill its heap.
  private static final int GROUP_BYTES_MAX = 4 << 20;

  private static final int LIKELY_GROUP_BYTES = 64;

  private final List<TypedExpression> keys;
  private final List<Aggregate> aggregates = new ArrayList<>();
  private final List<String> names = new ArrayList<>();
  private final List<List<TypedExpression>> arguments = new ArrayList<>();

  /// The aggregates' results, as expressions over the states of a group.
  private final List<TypedExpression> results = new ArrayList<>();

  private final Scope scope;

  /// @param by the grouping expressions
  /// @param uses all expressions that are evaluated on groups
  Grouping(
      Scope input,
      List<Expression> by,
      List<Expression> uses,
      boolean windowed,
      Language language) {
    var compiler = new Compiler(input, language);
    keys = compiler.compile(by);
    List<Scope.Slot> slots = new ArrayList<>();
    by.forEach(
        each -> slots.add(Scope.Slot.computed(input.meaning(each), keys.get(slots.size()).type())));
    for (Expression.Call call : Compiler.calls(uses, Definition.Kind.AGGREGATE)) {
      Object meaning = input.meaning(call);
      if (slots.stream().noneMatch(slot -> slot.meaning().equals(meaning))) {
        List<TypedExpression> given = compiler.compile(call.arguments());
        Aggregate aggregate =
            Functions.aggregate(call.function(), Compiler.arguments(call, given), language);
        int index = aggregates.size();
        aggregates.add(aggregate);
        results.add(
            new TypedExpression(aggregate.type(), states -> aggregate.result(states[index])));
        names.add(call.function());
        arguments.add(Compiler.cast(given, aggregate.parameters()));
        slots.add(Scope.Slot.computed(meaning, aggregate.type()));
      }
    }
    // Only GROUP BY ROWTIME lets a query name it.
    slots.add(Scope.Slot.computed("time", SqlType.Simple.BIGINT));
    if (windowed) {
      Records.WINDOW_COLUMNS.forEach(
          each -> slots.add(Scope.Slot.column("", each.name(), each.type(), Scope.Role.WINDOW)));
    }
    scope = new Scope(slots, input);
  }

  /// Whether a query has groups, or is one.
  static boolean isIn(Select select) {
    return !select.groupBy().isEmpty()
        || select.having() != null
        || !Compiler.calls(uses(select), Definition.Kind.AGGREGATE).isEmpty();
  }

  static List<Expression> uses(Select select) {
    List<Expression> uses = new ArrayList<>(Projection.expressions(select));
    uses.addAll(Stream.ofNullable(select.having()).toList());
    select.orderBy().forEach(order -> uses.add(order.value()));
    return uses;
  }

  Scope scope() {
    return scope;
  }

  List<TypedExpression> keys() {
    return keys;
  }

  void requireReversible() {
    for (int i = 0; i < aggregates.size(); i++) {
      if (!(aggregates.get(i) instanceof Aggregate.Reversible)) {
        throw SqlRefusal.invalid(
            "The aggregation function "
                + names.get(i)
                + " cannot be applied to a table source, only to a stream source.");
      }
    }
  }

  /// The aggregates' inputs from a row: a list of arguments for each.
  @Nullable Object[] arguments(@Nullable Object[] row, TypedExpression.Failures failures) {
    try (var _ = Evaluation.open()) {
      @Nullable Object[] all = new Object[arguments.size()];
      for (int i = 0; i < all.length; i++) {
        all[i] = Arrays.asList(TypedExpression.all(arguments.get(i), row, failures));
      }
      return all;
    }
  }

  Group empty() {
    return new Group(new Object[aggregates.size()], 0, 0);
  }

  Group unpack(byte[] bytes) {
    var in = new PackedReader(bytes, 0);
    in.list();
    return new Group(in.values(in.list()), in.bigint(), in.bigint());
  }

  /// The state of the aggregates of one group.
  final class Group {
    private final @Nullable Object[] states;
    private long timeMs;
    private long count;
    private long weight;
    private long weighedAt;

    private Group(@Nullable Object[] states, long timeMs, long count) {
      this.states = states;
      this.timeMs = timeMs;
      this.count = count;
    }

    /// @param given as [Grouping#arguments] gives them
    /// @param sequence rises with each row of the key
    void add(
        @Nullable Object[] given,
        long rowTimeMs,
        long sequence,
        TypedExpression.Failures failures) {
      timeMs = Math.max(timeMs, rowTimeMs);
      count++;
      change(
          i ->
              aggregates.get(i).add(states[i], Packed.at(given, i, List.class).toArray(), sequence),
          failures);
    }

    void remove(@Nullable Object[] given, long rowTimeMs, TypedExpression.Failures failures) {
      timeMs = Math.max(timeMs, rowTimeMs);
      change(
          i ->
              ((Aggregate.Reversible) aggregates.get(i))
                  .remove(states[i], Packed.at(given, i, List.class).toArray()),
          failures);
    }

    void merge(Group other, TypedExpression.Failures failures) {
      timeMs = Math.max(timeMs, other.timeMs);
      count += other.count;
      change(i -> aggregates.get(i).merge(states[i], other.states[i]), failures);
    }

    /// How many rows were ever added.
    long count() {
      return count;
    }

    long timeMs() {
      return timeMs;
    }

    /// @param key with the window after it, if there is one
    @Nullable Object[] row(List<@Nullable Object> key, TypedExpression.Failures failures) {
      @Nullable Object[] row = new Object[key.size() + states.length + 1];
      for (int i = 0; i < key.size(); i++) {
        row[i < keys.size() ? i : i + states.length + 1] = key.get(i);
      }
      for (int i = 0; i < states.length; i++) {
        row[keys.size() + i] = results.get(i).orNull(states, failures);
      }
      row[keys.size() + states.length] = timeMs;
      return row;
    }

    byte[] bytes() {
      byte[] bytes =
          new PackedWriter(LIKELY_GROUP_BYTES)
              .list(3)
              .row(states)
              .bigint(timeMs)
              .bigint(count)
              .bytes();
      if (bytes.length > GROUP_BYTES_MAX) {
        throw SqlRefusal.limit(
            "The aggregates "
                + names
                + " of one group hold more than "
                + (GROUP_BYTES_MAX >> 20)
                + " MiB.");
      }
      return bytes;
    }

    /// By how many bytes it has grown since the last call. It weighs a large group less often.
    long growth() {
      if (count < weighedAt) {
        return 0;
      }
      long before = weight;
      weight = HeapSizes.of(Arrays.asList(states));
      weighedAt = count + 1 + count / 8;
      return weight - before;
    }

    /// An aggregate that fails on a row stays as it was.
    private void change(IntFunction<@Nullable Object> next, TypedExpression.Failures failures) {
      for (int i = 0; i < states.length; i++) {
        try {
          states[i] = next.apply(i);
        } catch (RuntimeException e) {
          failures.add(names.get(i) + ": " + e.getMessage());
        }
      }
    }
  }
}
