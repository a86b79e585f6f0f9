package barnabas.sql.plan;

import barnabas.sql.engine.Result;
import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.HeapSizes;
import barnabas.sql.expression.MemoryQuota;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.Source;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Select;
import barnabas.sql.topic.TableView;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.Packed;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.Types;
import barnabas.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A pull query: a finite query on a table's view or on a range of a log. It runs without an
/// engine. Owned by one thread.
public final class PullQuery {
  private static final int STEP_BYTES_MAX = 1 << 20;

  /// An entry of a map or a list.
  private static final int ENTRY_BYTES = 96;

  private static final int STEP_ROWS_MAX = 1_000;

  private final Select select;
  private final @Nullable Source source;
  private final Scope input;
  private final TypedExpression where;
  private final @Nullable Grouping grouping;
  private final TypedExpression having;
  private final TableFunctions explosion;
  private final List<Field> columns;

  /// The columns, and then what ORDER BY sorts by.
  private final List<TypedExpression> values;

  private final BitSet reads = new BitSet();
  private final Set<String> keys = new LinkedHashSet<>();
  private final Map<List<@Nullable Object>, Grouping.Group> groups = new LinkedHashMap<>();
  private final Set<List<@Nullable Object>> seen = new HashSet<>();
  private final List<@Nullable Object[]> unsorted = new ArrayList<>();
  private final List<Result> ready = new ArrayList<>();
  private final MemoryQuota held =
      new MemoryQuota("GROUP BY, DISTINCT and ORDER BY of a pull query");
  private final MemoryQuota given = new MemoryQuota("The rows of one record");
  private long left;

  /// @param source null without FROM
  public PullQuery(Select select, @Nullable Source source) {
    this.select = select;
    this.source = source;
    if (!select.joins().isEmpty() || select.window() != null || !select.partitionBy().isEmpty()) {
      throw SqlRefusal.invalid(
          "Pull queries don't support JOIN, WINDOW or PARTITION BY. Add EMIT CHANGES if you intended to issue a push query.");
    }
    input =
        source == null
            ? Scope.EMPTY
            : Scope.of(source, select.sources().getFirst().alias()).withReads(reads::set);
    where = new Compiler(input).condition(select.where(), "WHERE");
    var projection = new Projection(select, input, true);
    grouping =
        Grouping.isIn(select)
            ? new Grouping(
                input,
                select.groupBy().stream().map(each -> projection.resolve(each, false)).toList(),
                Grouping.uses(select),
                false,
                Language.NEWEST)
            : null;
    explosion =
        grouping == null
            ? new TableFunctions(input, projection.expressions(), Language.NEWEST)
            : new TableFunctions(grouping.scope(), List.of(), Language.NEWEST);
    var compiler = new Compiler(explosion.scope());
    having = compiler.condition(select.having(), "HAVING");
    values = new ArrayList<>(compiler.compile(projection.expressions()));
    columns = projection.columns(values);
    for (Select.Order order : select.orderBy()) {
      values.add(compiler.compile(projection.resolve(order.value(), true)));
      if (!Types.isOrdered(values.getLast().type())) {
        throw SqlRefusal.invalid("Values of " + values.getLast().type() + " cannot be ordered.");
      }
    }
    for (int i = 0; i < columns.size(); i++) {
      Scope.Slot slot =
          projection.expressions().get(i) instanceof Expression.Name name ? input.find(name) : null;
      if (slot != null && slot.role() != Scope.Role.VALUE && slot.role() != Scope.Role.HIDDEN) {
        keys.add(columns.get(i).name());
      }
    }
    left = select.limit() < 0 ? Long.MAX_VALUE : select.limit();
  }

  /// Whether its LIMIT can end it before the last record.
  static boolean endsEarly(Select select) {
    return select.limit() >= 0 && !Grouping.isIn(select) && select.orderBy().isEmpty();
  }

  public List<Field> columns() {
    return columns;
  }

  public Set<String> keys() {
    return keys;
  }

  public String explanation() {
    if (source == null) {
      return "compute one row";
    }
    boolean byKey = new Bounds(input, select.where()).keys(source.fields(Source.Place.KEY)) != null;
    return source.table()
        ? (byKey ? "look keys up in" : "scan") + " the view of TABLE " + source.name()
        : "read topic '" + source.topic() + "' up to its present end";
  }

  /// Begins to read.
  ///
  /// @param views gives the loaded view of a table
  public Scan scan(Topics topics, Function<Source, TableView> views) {
    if (source == null) {
      return rows -> {
        rows.add(new Object[0]);
        return false;
      };
    }
    // A condition on such a key says nothing about the place of a record in the log.
    boolean hidden =
        !source.table() && source.columns().stream().anyMatch(Records::hidesPseudoColumn);
    var bounds = new Bounds(input, hidden ? null : select.where());
    return source.table()
        ? scan(
            views.apply(source),
            bounds.keys(source.fields(Source.Place.KEY)),
            source.window() != null,
            topics)
        : new LogScan(
            topics,
            new Records(source, topics::registry, source.hasKeyAmong(reads)),
            bounds,
            endsEarly(select));
  }

  /// Reads some more.
  ///
  /// @param results takes rows and problems
  /// @return whether there may be more
  public boolean step(Scan scan, List<Result> results) {
    boolean more =
        left > 0
            && scan.step(
                new Scan.Rows() {
                  @Override
                  public boolean add(@Nullable Object[] row) {
                    take(row);
                    return left > 0;
                  }

                  @Override
                  public void add(Result.Problem problem) {
                    ready.add(problem);
                  }

                  @Override
                  public boolean isFull() {
                    return given.bytes() > STEP_BYTES_MAX;
                  }
                });
    if (!more) {
      finish();
    }
    results.addAll(ready);
    ready.clear();
    given.close();
    return more;
  }

  /// Releases its memory.
  public void release() {
    held.close();
    given.close();
  }

  /// A full scan also reports the records that the view has skipped.
  private static Scan scan(
      TableView view,
      @Nullable List<List<@Nullable Object>> wanted,
      boolean windowed,
      Topics topics) {
    Iterator<byte[]> prefixes =
        (wanted == null ? Stream.of(new byte[0]) : wanted.stream().map(Records::viewKey))
            .iterator();
    return new Scan() {
      private Iterator<byte[]> current = Collections.emptyIterator();

      @Override
      public boolean step(Rows rows) {
        for (int count = 0; count < STEP_ROWS_MAX && !rows.isFull(); count++) {
          if (current.hasNext()) {
            byte[] row = current.next();
            topics.countRead(row.length);
            if (!rows.add(Packed.values(row))) {
              return false;
            }
          } else if (prefixes.hasNext()) {
            current =
                wanted == null || windowed
                    ? view.scan(prefixes.next())
                    : Stream.ofNullable(view.get(prefixes.next())).iterator();
          } else {
            view.requireAlive();
            if (wanted == null) {
              view.counters().latest().forEach(rows::add);
            }
            return false;
          }
        }
        return true;
      }
    };
  }

  private void take(@Nullable Object[] row) {
    TypedExpression.Failures failures =
        new TypedExpression.Failures() {
          @Override
          public void add(String reason) {
            if (source == null) {
              throw SqlRefusal.invalid(reason);
            }
            addPartial(reason);
          }

          @Override
          public void addPartial(String reason) {
            given.take(HeapSizes.of(reason));
            ready.add(failure(row, reason));
          }
        };
    if (!where.holds(row, failures)) {
      return;
    } else if (grouping == null) {
      explosion.rows(row, failures).stream()
          .takeWhile(_ -> left > 0)
          .forEach(each -> project(each, failures));
      return;
    }
    List<@Nullable Object> key = Arrays.asList(TypedExpression.all(grouping.keys(), row, failures));
    Grouping.Group group = groups.get(key);
    if (group == null) {
      hold(Arrays.copyOf(key.toArray(), grouping.scope().slots().size()), 1);
      group = grouping.empty();
      groups.put(key, group);
    }
    group.add(grouping.arguments(row, failures), 0, group.count(), failures);
    held.take(group.growth());
  }

  private void project(@Nullable Object[] row, TypedExpression.Failures failures) {
    @Nullable Object[] result = TypedExpression.all(values, row, failures);
    if (select.distinct()) {
      if (!seen.add(Arrays.asList(result).subList(0, columns.size()))) {
        return;
      }
      hold(result, 1);
    }
    if (select.orderBy().isEmpty()) {
      given.take(HeapSizes.of(Arrays.asList(result)));
      give(result);
      return;
    }
    hold(result, 1);
    unsorted.add(result);
    // With a LIMIT, only the top rows need to be kept.
    if (left < unsorted.size() / 2 && unsorted.size() > STEP_ROWS_MAX) {
      unsorted.sort(this::compare);
      while (unsorted.size() > left) {
        hold(unsorted.removeLast(), -1);
      }
    }
  }

  private void finish() {
    TypedExpression.Failures failures =
        reason -> ready.add(new Result.Problem(Result.Problem.Kind.FAILED, "", -1, -1, reason));
    if (grouping != null && groups.isEmpty() && select.groupBy().isEmpty()) {
      groups.put(List.of(), grouping.empty());
    }
    groups.forEach(
        (key, group) -> {
          @Nullable Object[] row = group.row(key, failures);
          if (having.holds(row, failures)) {
            project(row, failures);
          }
        });
    unsorted.sort(this::compare);
    unsorted.forEach(this::give);
  }

  private void give(@Nullable Object[] row) {
    if (left > 0) {
      left--;
      ready.add(new Result.Row(Arrays.asList(row).subList(0, columns.size()), false));
    }
  }

  private int compare(@Nullable Object[] one, @Nullable Object[] other) {
    for (int i = 0; i < select.orderBy().size(); i++) {
      Select.Order order = select.orderBy().get(i);
      Object a = one[columns.size() + i];
      Object b = other[columns.size() + i];
      int result =
          a == null || b == null
              ? Boolean.compare(
                  (a == null) != order.nullsFirst(), (b == null) != order.nullsFirst())
              : order.descending() ? Values.compare(b, a) : Values.compare(a, b);
      if (result != 0) {
        return result;
      }
    }
    return 0;
  }

  /// @param sign 1 to hold a row, -1 to let it go
  private void hold(@Nullable Object[] row, int sign) {
    held.take(sign * (ENTRY_BYTES + HeapSizes.of(Arrays.asList(row))));
  }

  private Result.Problem failure(@Nullable Object[] row, String reason) {
    if (source == null) {
      return new Result.Problem(Result.Problem.Kind.FAILED, "", -1, -1, reason);
    }
    int pseudo = source.columns().size();
    return new Result.Problem(
        Result.Problem.Kind.FAILED,
        source.topic(),
        Packed.at(row, pseudo + 1, Integer.class),
        Packed.at(row, pseudo + 2, Long.class),
        reason);
  }
}
