package barnabas.sql.expression;

import barnabas.sql.syntax.Expression;
import barnabas.sql.syntax.Expression.Name;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The columns and values that an expression can refer to, with their positions in a row.
///
/// @param slots one per value of a row
/// @param ungrouped after a GROUP BY, the scope before it, whose columns are reachable only through
///   [Slot#meaning]s
/// @param reads receives the position of each value that a compiled expression reads
public record Scope(List<Slot> slots, @Nullable Scope ungrouped, IntConsumer reads) {
  public static final Scope EMPTY = new Scope(List.of(), null);

  /// The role of a column, which determines whether `*` includes it.
  public enum Role {
    KEY,
    WINDOW,
    VALUE,
    HIDDEN
  }

  /// One value of a row.
  ///
  /// @param meaning the [Scope#meaning] of the expressions that have this value
  public record Slot(String source, String name, SqlType type, Role role, Object meaning) {
    public static Slot column(String source, String name, SqlType type, Role role) {
      return new Slot(source, name, type, role, new Name(source, name));
    }

    public static Slot computed(Object meaning, SqlType type) {
      return new Slot("", "", type, Role.HIDDEN, meaning);
    }
  }

  public Scope(List<Slot> slots, @Nullable Scope ungrouped) {
    this(slots, ungrouped, _ -> {});
  }

  /// The layout of the rows that [Records] reads.
  public static Scope of(Source source, String alias) {
    List<Slot> slots = new ArrayList<>();
    for (Source.Column column : source.columns()) {
      slots.add(
          Slot.column(
              alias,
              column.name(),
              column.type(),
              column.place() == Source.Place.KEY ? Role.KEY : Role.VALUE));
    }
    Records.PSEUDO_COLUMNS.forEach(
        each -> slots.add(Slot.column(alias, each.name(), each.type(), Role.HIDDEN)));
    if (source.window() != null) {
      Records.WINDOW_COLUMNS.forEach(
          each -> slots.add(Slot.column(alias, each.name(), each.type(), Role.WINDOW)));
    }
    return new Scope(slots, null);
  }

  /// A field for each slot. After a join, the names begin with those of their sources.
  public List<Field> fields() {
    boolean isJoin = isJoin();
    return slots.stream()
        .map(
            slot ->
                new Field(
                    slot.name.isEmpty()
                        ? "ROWKEY"
                        : isJoin && !slot.source.isEmpty()
                            ? slot.source + "_" + slot.name
                            : slot.name,
                    slot.type))
        .toList();
  }

  public Scope plus(List<Slot> more) {
    return new Scope(Stream.concat(slots.stream(), more.stream()).toList(), ungrouped, reads);
  }

  /// The same scope with another [#reads], which the scopes from [#plus] inherit.
  public Scope withReads(IntConsumer others) {
    return new Scope(slots, ungrouped, others);
  }

  /// Equal for expressions that differ only in how they spell their columns.
  public Object meaning(Expression expression) {
    if (expression instanceof Name name) {
      Slot found = find(name);
      Slot slot = found != null ? found : qualifiedBound(name);
      return slot != null ? slot.meaning : ungrouped != null ? ungrouped.meaning(name) : name;
    }
    Object own =
        switch (expression) {
          case Expression.FieldOf field -> field.field();
          case Expression.Call call -> call.function();
          case Expression.Operation operation -> operation.operator();
          case Expression.Cast cast -> cast.type();
          case Expression.StructOf struct -> struct.names();
          case Expression.Lambda lambda -> lambda.parameters();
          case Expression.Literal _, Name _ -> expression;
        };
    return List.of(
        expression.getClass(), own, expression.parts().stream().map(this::meaning).toList());
  }

  /// Where a row has the value of a whole expression; -1 if it must be computed.
  int indexOf(Expression expression) {
    if (!(expression instanceof Name)
        && slots.stream().allMatch(slot -> slot.meaning instanceof Name)) {
      return -1;
    }
    Object meaning = meaning(expression);
    return IntStream.range(0, slots.size())
        .filter(i -> slots.get(i).meaning.equals(meaning))
        .findFirst()
        .orElse(-1);
  }

  /// A name in other letter case counts if no column has it exactly.
  public @Nullable Slot find(Name name) {
    Slot exact = find(name, String::equals);
    return exact != null ? exact : find(name, String::equalsIgnoreCase);
  }

  /// After a GROUP BY, the bound of its window that a name such as `t.WINDOWSTART` means.
  public @Nullable Slot qualifiedBound(Name name) {
    return ungrouped != null
            && !name.source().isEmpty()
            && ungrouped.slots.stream().anyMatch(it -> it.source.equalsIgnoreCase(name.source()))
            && ungrouped.find(name) == null
        ? find(new Name("", name.name()))
        : null;
  }

  public SqlRefusal unknown(Name name) {
    String shown = (name.source().isEmpty() ? "" : name.source() + ".") + name.name();
    if (ungrouped != null) {
      return ungrouped.find(name) == null
          ? ungrouped.unknown(name)
          : SqlRefusal.invalid(
              "Non-aggregate expression not part of GROUP BY: "
                  + shown
                  + ". Add it there, or use an aggregate such as LATEST_BY_OFFSET.");
    }
    List<String> names =
        slots.stream()
            .filter(slot -> slot.role != Role.HIDDEN)
            .map(
                slot ->
                    (isJoin() || !name.source().isEmpty() ? slot.source + "." : "")
                        + Field.shown(slot.name))
            .limit(30)
            .toList();
    return SqlRefusal.unknown(
        SqlRefusal.Missing.COLUMN,
        "Column '"
            + shown
            + "' cannot be resolved."
            + (names.isEmpty() ? "" : " Available columns: " + String.join(", ", names) + "."));
  }

  public boolean isJoin() {
    return slots.stream().map(Slot::source).filter(source -> !source.isEmpty()).distinct().count()
        > 1;
  }

  /// ROWTIME and the like are those of the first source.
  private @Nullable Slot find(Name name, java.util.function.BiPredicate<String, String> same) {
    Slot found = null;
    for (Slot slot : slots) {
      if (same.test(slot.name, name.name())
          && (name.source().isEmpty() || same.test(slot.source, name.source()))) {
        if (found == null) {
          found = slot;
        } else if (slot.role != Role.HIDDEN && !found.source.isEmpty()) {
          throw SqlRefusal.invalid(
              "Column '%s' is ambiguous. Could be %s.%s or %s.%s."
                  .formatted(name.name(), found.source, found.name, slot.source, slot.name));
        }
      }
    }
    return found;
  }
}
