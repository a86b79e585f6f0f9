package barnabas.sql.plan;

import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.sql.engine.Dataflow;
import barnabas.sql.engine.Packet;
import barnabas.sql.engine.Result;
import barnabas.sql.engine.Wait;
import barnabas.sql.expression.Coercion;
import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.RawTextCodec;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.Source;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Select;
import barnabas.sql.topic.Topics;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Plans a push or persistent query: joins, WHERE, GROUP BY or PARTITION BY, and SELECT, in this
/// order. Planning does no network I/O.
public final class Planner {
  static final long DAY_MS = 86_400_000;

  private final Flow flow;
  private final List<Source> sources;
  private final List<Field> columns;
  private final List<Expression> expressions;
  private final List<TypedExpression> values;

  /// For each column of the key, which of [#columns] it is, or -1.
  private final List<Integer> keyColumns = new ArrayList<>();

  private Relation relation;

  /// The wall clock, which is read again only for a result with a later timestamp.
  private long nowMs;

  /// @param sources one for each of [Select#sources]
  /// @param persistent whether its rows go to a topic
  public Planner(Select select, List<Source> sources, boolean persistent) {
    this.sources = sources;
    flow = new Flow(select.language(), persistent);
    requireContinuous(select, persistent);
    boolean tombstones =
        first().table() || (persistent && sources.size() == 1 && !Grouping.isIn(select));
    relation = flow.read(first(), select.sources().getFirst().alias(), tombstones);
    for (int i = 1; i < sources.size(); i++) {
      Select.Join join = select.joins().get(i - 1);
      relation =
          new JoinPlanner(flow, relation, join, sources.get(i), select.language(), persistent)
              .plan();
    }
    if (sources.stream().anyMatch(source -> RawTextCodec.isOf(source.keyFormat())) && persistent) {
      throw SqlRefusal.invalid(
          "A persistent query needs streams or tables, not topics. CREATE one first.");
    }
    // A join prefixes the names of the windows' bounds, so a result can have them as columns.
    boolean starHasWindows =
        !persistent || (sources.size() > 1 && select.language().isAtLeast(Language.V4));
    var projection = new Projection(select, relation.scope(), starHasWindows);
    if (select.where() != null) {
      filter(new Compiler(relation.scope(), select.language()).condition(select.where(), "WHERE"));
    }
    if (Grouping.isIn(select)) {
      relation = new GroupPlanner(flow, relation, select, projection).plan();
    } else {
      partition(select.partitionBy(), select.language());
      projection.addToStar(select.partitionBy());
      explode(new TableFunctions(relation.scope(), projection.expressions(), select.language()));
    }
    if (relation.noisy()) {
      Relation quiet = relation.after(relation.scope(), false);
      int stage =
          flow.add(
              new TableStages.Presence(quiet.end()),
              "drop tombstones of rows that were never emitted");
      relation.leadTo(Event.Step.toStage(stage, false));
      relation = quiet;
    }
    expressions = projection.expressions();
    values = new Compiler(relation.scope(), select.language()).compile(expressions);
    columns = projection.columns(values);
    findKeyColumns(select);
    flow.pruneColumns();
  }

  public List<Field> columns() {
    return columns;
  }

  /// The names of the columns that are the key.
  public List<String> keys() {
    return keyColumns.stream()
        .limit(relation.keys().size())
        .filter(index -> index >= 0)
        .map(index -> columns.get(index).name())
        .toList();
  }

  public boolean isTable() {
    return relation.table();
  }

  /// Whether it needs an engine even as a push query.
  public boolean hasState() {
    return !flow.stages().isEmpty();
  }

  /// Whether the results of one key come from several partitions, whose order then matters.
  public boolean regroups() {
    return flow.mergesPartitions();
  }

  public List<String> warnings() {
    return flow.warnings();
  }

  /// Its steps, a line each.
  public String explanation() {
    return String.join("\n", flow.lines());
  }

  /// Its rows go to a client.
  ///
  /// @param upstream as [Job#upstream] has it
  public Dataflow toClient(Topics topics, List<Wait> upstream) {
    return toClient().on(topics, upstream, () -> {}, null);
  }

  Flow toClient() {
    relation.leadTo(
        (event, out) -> {
          @Nullable Object[] row =
              event.values() == null
                  ? new Object[values.size()]
                  : TypedExpression.all(values, event.row(), event.failures(out));
          for (int i = 0; event.values() == null && i < keyColumns.size(); i++) {
            if (keyColumns.get(i) >= 0) {
              row[keyColumns.get(i)] = event.key().get(i);
            }
          }
          out.accept(Packet.done(new Result.Row(Arrays.asList(row), event.values() == null)));
        });
    return flow;
  }

  /// Its rows go to a topic.
  ///
  /// @param sink has the columns of [#sinkColumns]
  Flow toTopic(Source sink) {
    Records records = flow.writeTo(sink);
    List<Field> fields = sink.columns().stream().map(Source.Column::field).toList();
    // Readers would prefer the schema id in a source record's header to that of the result.
    boolean hasSchemas = sink.hasSchema() || sources.stream().anyMatch(Source::hasSchema);
    List<TypedExpression> laidOut = layOut(sink);
    relation.leadTo(
        (event, out) -> {
          @Nullable Object[] row =
              event.values() == null
                  ? null
                  : TypedExpression.all(laidOut, event.row(), event.failures(out));
          List<Header> headers = event.origin().headers();
          ProducerRecord record;
          try {
            record =
                records.write(
                    event.key(),
                    row,
                    event.timeMs(),
                    hasSchemas ? Records.withoutSchemaIds(headers) : headers);
          } catch (SqlRefusal e) {
            if (e.kind() == SqlRefusal.Kind.UNAVAILABLE) {
              throw e;
            }
            String reason = "The row can't be written: " + e.getMessage();
            flow.drop(fields).accept(event.with(row), reason, out);
            return;
          }
          out.accept(Packet.done(new Result.Write(notFromFuture(record), false)));
        });
    return flow;
  }

  /// The columns of the stream or table that it gives, keys first.
  List<Source.Column> sinkColumns(String name) {
    List<Source.Column> sink = new ArrayList<>();
    for (Relation.Key key : relation.keys()) {
      int index = keyColumns.get(sink.size());
      if (index < 0) {
        throw SqlRefusal.invalid(
            "The query used to build "
                + Field.quoted(name)
                + " must include the key column "
                + key.name()
                + " in its projection. Add it to the SELECT list.");
      }
      sink.add(new Source.Column(columns.get(index).name(), key.type(), Source.Place.KEY, null));
    }
    valueColumns()
        .forEach(
            index ->
                sink.add(
                    new Source.Column(
                        columns.get(index).name(),
                        columns.get(index).type(),
                        Source.Place.VALUE,
                        null)));
    return sink;
  }

  /// @throws SqlRefusal unless its rows can go to a stream or table that exists
  public void requireFits(Source sink) {
    List<Field> own = sinkColumns(sink.name()).stream().map(Source.Column::field).toList();
    List<Field> keys = sink.fields(Source.Place.KEY);
    List<Field> wanted =
        Stream.concat(keys.stream(), sink.fields(Source.Place.VALUE).stream()).toList();
    boolean fits =
        own.size() == wanted.size()
            && keys.size() == relation.keys().size()
            && Objects.equals(sink.window(), relation.window())
            && sink.table() == isTable();
    List<Integer> valueColumns = valueColumns();
    for (int i = 0; fits && i < own.size(); i++) {
      fits =
          own.get(i).name().equals(wanted.get(i).name())
              && (i < keys.size()
                  ? own.get(i).equals(wanted.get(i))
                  : fitsValue(valueColumns.get(i - keys.size()), wanted.get(i).type()));
    }
    if (!fits) {
      throw SqlRefusal.invalid(
          "Incompatible schema between results and sink. The query gives %s with the key %s, and %s has %s with the key %s."
              .formatted(
                  own, keys(), sink.name(), wanted, keys.stream().map(Field::name).toList()));
    }
  }

  Source.@Nullable KeyWindow window() {
    return relation.window();
  }

  /// Equal for queries whose stages store the same.
  List<Object> stateSignature() {
    List<Object> signature = new ArrayList<>(flow.stages().stream().map(Object::getClass).toList());
    if (relation.scope().ungrouped() != null) {
      signature.addAll(relation.scope().slots());
    }
    return signature;
  }

  Source first() {
    return sources.getFirst();
  }

  /// Without GRACE PERIOD, ksqlDB keeps a window open until a day after its start.
  static long usualGraceMs(long sizeMs) {
    return Math.max(0, DAY_MS - sizeMs);
  }

  static List<Relation.Key> keys(
      Scope scope, List<Expression> expressions, List<TypedExpression> compiled) {
    return IntStream.range(0, expressions.size())
        .mapToObj(
            i ->
                new Relation.Key(
                    expressions.get(i) instanceof Expression.Name name
                        ? name.name()
                        : "number " + (i + 1) + " of GROUP BY or PARTITION BY",
                    compiled.get(i).type(),
                    List.of(scope.meaning(expressions.get(i)))))
        .toList();
  }

  /// Brokers refuse such a timestamp, and a group that has had one keeps it.
  private ProducerRecord notFromFuture(ProducerRecord it) {
    if (it.timestampMs() > nowMs) {
      nowMs = System.currentTimeMillis();
    }
    return !TopicQueryReader.isFuture(it.timestampMs(), nowMs)
        ? it
        : new ProducerRecord(it.topic(), it.partition(), nowMs, it.key(), it.value(), it.headers());
  }

  private void findKeyColumns(Select select) {
    List<Object> meanings = expressions.stream().map(relation.scope()::meaning).toList();
    for (Relation.Key key : relation.keys()) {
      keyColumns.add(
          key.meanings().stream()
              .map(meanings::indexOf)
              .filter(index -> index >= 0)
              .findFirst()
              .orElse(-1));
    }
    List<Field> bounds = relation.window() == null ? List.of() : Records.WINDOW_COLUMNS;
    String owner = relation.scope().isJoin() ? select.sources().getFirst().alias() : "";
    for (Field bound : bounds) {
      keyColumns.add(
          meanings.indexOf(relation.scope().meaning(new Expression.Name(owner, bound.name()))));
    }
  }

  private List<Integer> valueColumns() {
    List<Integer> keys = keyColumns.subList(0, relation.keys().size());
    return IntStream.range(0, columns.size())
        .boxed()
        .filter(index -> !keys.contains(index))
        .toList();
  }

  private boolean fitsValue(int index, SqlType type) {
    return Types.widens(columns.get(index).type(), type)
        || (flow.language().isAtLeast(Language.V4)
            && Types.widens(valueFor(index, type).type(), type));
  }

  /// A result column with its literals in the type of the sink's column, if it needs that.
  private TypedExpression valueFor(int index, SqlType type) {
    return Types.widens(columns.get(index).type(), type) || !flow.language().isAtLeast(Language.V4)
        ? values.get(index)
        : new Compiler(relation.scope(), flow.language())
            .compile(new Coercion(flow.language()).assigned(expressions.get(index), type));
  }

  /// One evaluator for each column of the sink.
  private List<TypedExpression> layOut(Source sink) {
    Iterator<Integer> keys = keyColumns.iterator();
    Iterator<Integer> others = valueColumns().iterator();
    return sink.columns().stream()
        .map(
            column ->
                column.place() == Source.Place.HEADER
                    ? new TypedExpression(column.type(), _ -> null)
                    : valueFor(
                            (column.place() == Source.Place.KEY ? keys : others).next(),
                            column.type())
                        .as(column.type()))
        .toList();
  }

  private void filter(TypedExpression condition) {
    Relation next = relation.after(relation.scope(), relation.table());
    relation.leadTo(
        (event, out) -> {
          if (event.values() != null && condition.holds(event.row(), event.failures(out))) {
            next.end().accept(event, out);
          } else if (next.table()) {
            next.end().accept(event.with(null), out);
          }
        });
    flow.addExplanation("filter");
    relation = next;
  }

  private void partition(List<Expression> by, Language language) {
    if (by.isEmpty()) {
      return;
    } else if (relation.table()) {
      throw SqlRefusal.invalid(
          "PARTITION BY needs a stream. A table gets another key by GROUP BY.");
    }
    List<Expression> kept =
        by.size() == 1
                && by.getFirst() instanceof Expression.Literal literal
                && literal.value() == null
            ? List.of()
            : by;
    var key = new PartitionKey(relation.scope(), kept, language);
    var next =
        new Relation(
            relation.scope(),
            false,
            keys(relation.scope(), kept, key.values()),
            null,
            false,
            new Relation.Link());
    relation.leadTo((event, out) -> next.end().accept(event.withKey(key.of(event, out)), out));
    flow.addExplanation("change the key");
    flow.markMergesPartitions();
    relation = next;
  }

  private void explode(TableFunctions explosion) {
    if (explosion.isEmpty()) {
      return;
    } else if (relation.table()) {
      throw SqlRefusal.invalid("A table function needs a stream, not a table.");
    }
    Relation next = relation.after(explosion.scope(), false);
    relation.leadTo(
        (event, out) -> {
          if (event.values() != null) {
            explosion
                .rows(event.row(), event.failures(out))
                .forEach(row -> next.end().accept(event.with(row), out));
          }
        });
    flow.addExplanation("expand each row with table functions");
    relation = next;
  }

  private static void requireContinuous(Select select, boolean persistent) {
    if (select.from() == null) {
      throw SqlRefusal.invalid("A push or persistent query needs FROM.");
    } else if (select.distinct() || !select.orderBy().isEmpty()) {
      throw SqlRefusal.unsupported(
          (select.distinct() ? "DISTINCT" : "ORDER BY") + " in a push or persistent query");
    } else if (persistent && select.limit() >= 0) {
      throw SqlRefusal.invalid("A persistent query can't have LIMIT.");
    } else if (select.window() != null && !Grouping.isIn(select)) {
      throw SqlRefusal.invalid("WINDOW needs GROUP BY.");
    } else if (select.emit() == Select.Emit.FINAL && select.window() == null) {
      throw SqlRefusal.invalid("EMIT FINAL needs WINDOW.");
    } else if (Grouping.isIn(select) && !select.partitionBy().isEmpty()) {
      throw SqlRefusal.invalid("A query can have GROUP BY or PARTITION BY, but not both.");
    } else if (persistent && Grouping.isIn(select) && select.groupBy().isEmpty()) {
      throw SqlRefusal.invalid(
          "A table needs a key: add GROUP BY. To aggregate all rows into one, select and"
              + " group by a constant.");
    }
  }
}
