package barnabas.sql.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.client.ProducerRecord;
import barnabas.sql.expression.Compiler;
import barnabas.sql.expression.HeapSizes;
import barnabas.sql.expression.MemoryQuota;
import barnabas.sql.expression.Records;
import barnabas.sql.expression.Scope;
import barnabas.sql.expression.Source;
import barnabas.sql.expression.Source.Column;
import barnabas.sql.expression.Source.Place;
import barnabas.sql.expression.TypedExpression;
import barnabas.sql.format.Codecs;
import barnabas.sql.format.Format;
import barnabas.sql.format.Json;
import barnabas.sql.format.Registry;
import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Statement;
import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the records for `INSERT INTO … VALUES`.
public final class Inserts {
  private static final Column ROWTIME =
      new Column("ROWTIME", SqlType.Simple.BIGINT, Place.HEADER, null);

  private final Source target;
  private final Records records;

  /// The columns that can be given, and last ROWTIME.
  private final List<Column> columns;

  /// Without a schema registry.
  public Inserts(Source target) {
    this(target, Registry.NONE);
  }

  /// @param target with the ids of the schemas to write with
  public Inserts(Source target, Registry registry) {
    requireInsertable(target);
    this.target = target;
    records = new Records(target, () -> registry);
    columns = Stream.concat(target.columns().stream(), Stream.of(ROWTIME)).toList();
  }

  /// @throws SqlRefusal if the stream or table takes no values
  public static void requireInsertable(Source target) {
    target.requireWritableFormats();
    if (target.readOnly()) {
      throw SqlRefusal.invalid(
          "Cannot insert values into read-only "
              + target.kind().toLowerCase(Locale.ROOT)
              + ": "
              + target.name());
    } else if (target.window() != null) {
      throw SqlRefusal.invalid("Cannot insert values into a windowed stream or table.");
    }
  }

  /// The columns that get the values of an INSERT without names: all but the headers, keys first.
  /// Version 1 has them in their declared order.
  static List<String> order(Source target, Language language) {
    return target.columns().stream()
        .filter(each -> each.place() != Place.HEADER)
        .sorted(Comparator.comparing(each -> language != Language.V1 && each.place() != Place.KEY))
        .map(Column::name)
        .toList();
  }

  /// The records of all rows. Rows that fit only in the declared order, which release 0.2 took, are
  /// read in that order.
  public List<ProducerRecord> of(Statement.InsertValues insert, Consumer<String> warnings) {
    try {
      return all(insert.columns(), insert.rows());
    } catch (SqlRefusal refusal) {
      List<String> declared = order(target, Language.V1);
      List<String> usual = order(target, target.language());
      if (refusal.kind() == SqlRefusal.Kind.LIMIT
          || !insert.columns().isEmpty()
          || declared.equals(usual)) {
        throw refusal;
      }
      List<ProducerRecord> inDeclaredOrder;
      try {
        inDeclaredOrder = all(declared, insert.rows());
      } catch (SqlRefusal _) {
        throw refusal;
      }
      warnings.accept(
          "The values do not fit %s, with the keys first, and were inserted in the declared order %s. Name the columns in the INSERT."
              .formatted(usual, declared));
      return inDeclaredOrder;
    }
  }

  /// @param names none for those of [#order]
  ProducerRecord of(List<String> names, List<Expression> values) {
    List<String> given = names.isEmpty() ? order(target, target.language()) : names;
    if (given.size() != values.size()) {
      throw SqlRefusal.invalid(
          "Expected a value for each column. There are "
              + values.size()
              + " values for "
              + given
              + ".");
    }
    @Nullable Object[] row = new Object[columns.size()];
    Set<Integer> seen = new HashSet<>();
    for (int i = 0; i < values.size(); i++) {
      int index = indexOf(given.get(i));
      if (!seen.add(index)) {
        throw SqlRefusal.invalid("The column " + given.get(i) + " is named twice.");
      }
      row[index] = value(values.get(i), columns.get(index));
    }
    return record(row);
  }

  /// @param json an object with the columns by their names
  public ProducerRecord of(String json) {
    Json.fieldNames(json).forEach(this::indexOf);
    return record(
        Codecs.of(new Format("JSON", ',', true), columns.stream().map(Column::field).toList())
            .read(UTF_8.encode(json)));
  }

  private List<ProducerRecord> all(List<String> names, List<List<Expression>> rows) {
    try (var memory = new MemoryQuota("The rows of one INSERT")) {
      List<ProducerRecord> all = new ArrayList<>();
      for (List<Expression> row : rows) {
        all.add(of(names, row));
        memory.take(HeapSizes.of(all.getLast().key()) + HeapSizes.of(all.getLast().value()));
      }
      return all;
    }
  }

  private ProducerRecord record(@Nullable Object[] row) {
    List<@Nullable Object> key =
        IntStream.range(0, row.length)
            .filter(i -> columns.get(i).place() == Place.KEY)
            .mapToObj(i -> row[i])
            .toList();
    if (target.table() && key.stream().anyMatch(Objects::isNull)) {
      throw SqlRefusal.invalid(
          "Value for primary key column(s) "
              + target.fields(Place.KEY).stream().map(Field::name).toList()
              + " is required for tables.");
    }
    long timeMs = row[row.length - 1] instanceof Long given ? given : System.currentTimeMillis();
    ProducerRecord it = records.write(key, row, timeMs, List.of());
    // With the old date of a TIMESTAMP column, retention would delete the record at once.
    return new ProducerRecord(
        it.topic(), it.partition(), Records.inRange(timeMs), it.key(), it.value(), it.headers());
  }

  private int indexOf(String name) {
    int index =
        Field.indexOf(name, columns, Column::name)
            .orElseThrow(
                () ->
                    SqlRefusal.unknown(
                        SqlRefusal.Missing.COLUMN,
                        "Column name "
                            + Field.quoted(name)
                            + " does not exist in "
                            + target.name()
                            + "."));
    if (index < target.columns().size() && columns.get(index).place() == Place.HEADER) {
      throw SqlRefusal.invalid("Cannot insert into the HEADER column " + name + ".");
    }
    return index;
  }

  private static @Nullable Object value(Expression expression, Column column) {
    var compiler = new Compiler(Scope.EMPTY);
    String what = "The column " + Field.shown(column.name());
    TypedExpression typed = compiler.compile(compiler.coercion().into(expression, column.type()));
    typed =
        fits(typed.type(), column.type())
            ? typed.as(column.type())
            : typed.require(column.type(), what);
    return typed.orNull(
        new Object[0],
        reason -> {
          throw SqlRefusal.invalid(what + ": " + reason);
        });
  }

  /// A DECIMAL accepts any number that fits, a time accepts a string, and a STRUCT may omit fields.
  private static boolean fits(SqlType from, SqlType to) {
    return Types.widens(from, to)
        || switch (to) {
          case SqlType.Decimal _ -> from.isNumber();
          case SqlType.Simple.TIMESTAMP, SqlType.Simple.DATE, SqlType.Simple.TIME ->
              from == SqlType.Simple.STRING;
          case SqlType.ArrayOf array ->
              from instanceof SqlType.ArrayOf given && fits(given.element(), array.element());
          case SqlType.MapOf map ->
              from instanceof SqlType.MapOf given
                  && fits(given.key(), map.key())
                  && fits(given.value(), map.value());
          case SqlType.Struct struct ->
              from instanceof SqlType.Struct given
                  && given.fields().stream()
                      .allMatch(
                          field ->
                              struct.fields().stream()
                                  .anyMatch(
                                      own ->
                                          own.name().equals(field.name())
                                              && fits(field.type(), own.type())));
          default -> false;
        };
  }
}
