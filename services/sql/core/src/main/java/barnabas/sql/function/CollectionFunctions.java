package barnabas.sql.function;

import barnabas.sql.function.Definition.Kind;
import barnabas.sql.type.SqlType.ArrayOf;
import barnabas.sql.type.SqlType.Simple;
import barnabas.sql.type.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// The built-in array and map functions, including the table functions that expand them into rows.
final class CollectionFunctions {
  static final FunctionCatalog CATALOG = new FunctionCatalog("ARRAY");

  private static final String TWO_ARRAYS = "(array ARRAY<T>, other ARRAY<T>) -> ARRAY<T>";

  static {
    lookups(CATALOG);
    arrays(CATALOG);
    maps(CATALOG);
    rowsAndLambdas(CATALOG);
  }

  private CollectionFunctions() {}

  private static void lookups(FunctionCatalog c) {
    c.scalar("ARRAY_LENGTH", "The number of elements.")
        .strict("(array ARRAY<T>) -> INTEGER", a -> a.list(0).size());
    c.scalar("ARRAY_CONTAINS", "Whether the array has the value. False for an array that is NULL.")
        .lenient(
            "(array ARRAY<T>, value T) -> BOOLEAN",
            a -> a.list(0).stream().anyMatch(each -> Objects.equals(each, a.nullable(1))));
    c.scalar("ARRAY_MAX", "The greatest element that is not NULL.")
        .strict("(array ARRAY<ORDERED>) -> ORDERED", a -> Order.DESCENDING.first(a.list(0)));
    c.scalar("ARRAY_MIN", "The least element that is not NULL.")
        .strict("(array ARRAY<ORDERED>) -> ORDERED", a -> Order.ASCENDING.first(a.list(0)));
    c.scalar("ARRAY_JOIN", "The elements as text, with a delimiter, or else commas.")
        .lenient(
            "(array ARRAY<T>, [delimiter STRING]) -> STRING", a -> a.has(0) ? joined(a) : null);
    elt(c).lenient("(position INTEGER, texts ARRAY<STRING>) -> STRING", a -> at(a, a.list(1)));
    field(c).lenient("(text STRING, among ARRAY<STRING>) -> INTEGER", a -> position(a, a.list(1)));
  }

  /// Adds ELT with the form that all language versions have.
  static FunctionEntry elt(FunctionCatalog c) {
    return c.scalar(
            "ELT", "The text at a position among the further arguments or in an array, from 1.")
        .lenient("(position INTEGER, text STRING...) -> STRING", a -> at(a, a.from(1)));
  }

  /// The same for FIELD.
  static FunctionEntry field(FunctionCatalog c) {
    return c.scalar(
            "FIELD", "The position of a text among the further arguments or in an array, or 0.")
        .lenient("(text STRING, among STRING...) -> INTEGER", a -> position(a, a.from(1)));
  }

  private static @Nullable Object at(Call call, List<?> texts) {
    int position = call.integer(0, 0);
    return position < 1 || position > texts.size() ? null : texts.get(position - 1);
  }

  private static int position(Call call, List<?> texts) {
    return call.has(0) ? texts.indexOf(call.value(0)) + 1 : 0;
  }

  private static void arrays(FunctionCatalog c) {
    c.scalar("ARRAY_CONCAT", "The two arrays concatenated. NULL only if both are.")
        .lenient(TWO_ARRAYS, a -> a.has(0) || a.has(1) ? both(a) : null);
    c.scalar("ARRAY_DISTINCT", "Each element once, in order of first appearance.")
        .strict("(array ARRAY<T>) -> ARRAY<T>", a -> distinct(a.list(0)));
    c.scalar("ARRAY_UNION", "The distinct elements of both.")
        .strict(TWO_ARRAYS, a -> distinct(both(a)));
    c.scalar("ARRAY_INTERSECT", "The distinct elements that the other has too.")
        .strict(TWO_ARRAYS, a -> sifted(a, true));
    c.scalar("ARRAY_EXCEPT", "The distinct elements that the other lacks.")
        .strict(TWO_ARRAYS, a -> sifted(a, false));
    c.scalar("ARRAY_REMOVE", "Without the elements that equal the value, which may be NULL.")
        .lenient("(array ARRAY<T>, value T) -> ARRAY<T>", a -> a.has(0) ? without(a) : null);
    c.scalar("ARRAY_SORT", "Sorted 'ASC' or 'DESC', with NULL last.")
        .strict(
            "(array ARRAY<ORDERED>, [order STRING]) -> ARRAY<ORDERED>",
            CollectionFunctions::sorted);
    c.scalar(
            "SLICE", "The elements from one position to another, from 1. NULL if they lie outside.")
        .strict(
            "(array ARRAY<T>, from INTEGER, to INTEGER) -> ARRAY<T>", CollectionFunctions::slice);
    c.scalar(
            "GENERATE_SERIES",
            "The numbers from start to end. The step is 1 or -1 if none is given.")
        .strict(
            "(start INTEGER, end INTEGER, [step INTEGER]) -> ARRAY<INTEGER>",
            CollectionFunctions::series)
        .strict(
            "(start BIGINT, end BIGINT, [step INTEGER]) -> ARRAY<BIGINT>",
            CollectionFunctions::series);
  }

  private static void maps(FunctionCatalog c) {
    c.add("AS_MAP", Kind.SCALAR, "MAP", "Pairs keys with values, as far as both go.")
        .strict("(keys ARRAY<K>, values ARRAY<V>) -> MAP<K, V>", CollectionFunctions::paired);
    c.add("MAP_KEYS", Kind.SCALAR, "MAP", "The keys.")
        .strict("(map MAP<K, V>) -> ARRAY<K>", a -> copy(a.map(0).keySet()));
    c.add("MAP_VALUES", Kind.SCALAR, "MAP", "The values.")
        .strict("(map MAP<K, V>) -> ARRAY<V>", a -> copy(a.map(0).values()));
    c.add(
            "MAP_UNION",
            Kind.SCALAR,
            "MAP",
            "The entries of both; the other's win. NULL only if both are.")
        .lenient(
            "(map MAP<K, V>, other MAP<K, V>) -> MAP<K, V>",
            a -> a.has(0) || a.has(1) ? union(a) : null);
    c.add("ENTRIES", Kind.SCALAR, "MAP", "The entries as structs, sorted by key if asked.")
        .strict(
            "(map MAP<ORDERED, V>, sorted BOOLEAN) -> ARRAY<STRUCT<K ORDERED, V V>>",
            CollectionFunctions::entries);
  }

  private static void rowsAndLambdas(FunctionCatalog c) {
    c.add("EXPLODE", Kind.TABLE, "TABLE", "One row for each element.")
        .lenient("(array ARRAY<T>) -> T", a -> a.list(0));
    c.add("CUBE_EXPLODE", Kind.TABLE, "TABLE", "One row for each way to replace elements by NULL.")
        .lenient("(array ARRAY<T>) -> ARRAY<T>", a -> a.has(0) ? cube(a) : List.of());
    c.add(
            "TRANSFORM",
            Kind.SCALAR,
            "LAMBDA",
            "Applies a function to each element, or two to each entry.")
        .planned("(array ARRAY<T>, x => U) -> ARRAY<U>")
        .planned("(map MAP<K, V>, (k, v) => T, (k, v) => U) -> MAP<T, U>");
    c.add("FILTER", Kind.SCALAR, "LAMBDA", "The elements or entries for which a condition holds.")
        .planned("(array ARRAY<T>, x => BOOLEAN) -> ARRAY<T>")
        .planned("(map MAP<K, V>, (k, v) => BOOLEAN) -> MAP<K, V>");
    c.add("REDUCE", Kind.SCALAR, "LAMBDA", "Folds the elements or entries into a state.")
        .planned("(array ARRAY<T>, state U, (s, x) => U) -> U")
        .planned("(map MAP<K, V>, state U, (s, k, v) => U) -> U");
  }

  private static List<@Nullable Object> copy(Collection<?> values) {
    List<@Nullable Object> copy = new ArrayList<>(values.size());
    copy.addAll(values);
    return copy;
  }

  private static List<@Nullable Object> distinct(List<?> values) {
    return copy(new LinkedHashSet<>(values));
  }

  private static List<@Nullable Object> both(Call call) {
    call.boundElements((long) call.list(0).size() + call.list(1).size());
    List<@Nullable Object> both = copy(call.list(0));
    both.addAll(call.list(1));
    return both;
  }

  private static Object sifted(Call call, boolean shared) {
    Set<?> other = new HashSet<>(call.list(1));
    List<@Nullable Object> result = distinct(call.list(0));
    result.removeIf(each -> other.contains(each) != shared);
    return result;
  }

  private static Object without(Call call) {
    List<@Nullable Object> result = copy(call.list(0));
    result.removeIf(each -> Objects.equals(each, call.nullable(1)));
    return result;
  }

  private static String joined(Call call) {
    var result = new StringJoiner(call.count() == 1 ? "," : call.text(1, ""));
    for (Object each : call.list(0)) {
      result.add(Values.text(each, ((ArrayOf) call.type(0)).element()));
      call.boundLength(result.length());
    }
    return result.toString();
  }

  private static Object sorted(Call call) {
    List<@Nullable Object> result = copy(call.list(0));
    result.sort(
        switch (call.text(1, "ASC").toUpperCase(Locale.ROOT)) {
          case "ASC", "ASCENDING" -> Order.ASCENDING;
          case "DESC", "DESCENDING" -> Order.DESCENDING;
          default -> throw call.refusal("The order must be ASC or DESC.");
        });
    return result;
  }

  private static @Nullable Object slice(Call call) {
    int from = call.integer(1);
    int to = call.integer(2);
    boolean inside = from >= 1 && from - 1 <= to && to <= call.list(0).size();
    return inside ? copy(call.list(0).subList(from - 1, to)) : null;
  }

  private static Object series(Call call) {
    long start = call.whole(0);
    long end = call.whole(1);
    long step = call.integer(2, end < start ? -1 : 1);
    if (step == 0 || (start != end && (end > start) != (step > 0))) {
      throw call.refusal("A step of " + step + " does not lead from " + start + " to " + end + ".");
    }
    long steps = Long.divideUnsigned(step > 0 ? end - start : start - end, Math.abs(step));
    call.boundElements(steps < 0 || steps == Long.MAX_VALUE ? Long.MAX_VALUE : steps + 1);
    LongStream numbers = LongStream.rangeClosed(0, steps).map(i -> start + i * step);
    return call.type(0) == Simple.INTEGER
        ? numbers.mapToObj(Math::toIntExact).toList()
        : numbers.boxed().toList();
  }

  private static Object paired(Call call) {
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    for (int i = 0; i < Math.min(call.list(0).size(), call.list(1).size()); i++) {
      map.put(call.list(0).get(i), call.list(1).get(i));
    }
    return map;
  }

  private static Object union(Call call) {
    Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
    map.putAll(call.map(0));
    map.putAll(call.map(1));
    return map;
  }

  private static Object entries(Call call) {
    List<List<?>> entries = new ArrayList<>();
    call.map(0).forEach((key, value) -> entries.add(Arrays.asList(key, value)));
    if ((Boolean) call.value(1)) {
      entries.sort((one, other) -> Order.ASCENDING.compare(one.getFirst(), other.getFirst()));
    }
    return entries;
  }

  /// Counts in binary, from all null to none.
  private static Object cube(Call call) {
    List<?> values = call.list(0);
    int[] present = IntStream.range(0, values.size()).filter(i -> values.get(i) != null).toArray();
    call.boundElements((long) values.size() << Math.min(present.length, Integer.SIZE - 1));
    List<List<@Nullable Object>> rows = new ArrayList<>();
    for (int bits = 0; bits < 1 << present.length; bits++) {
      List<@Nullable Object> row = copy(values);
      for (int bit = 0; bit < present.length; bit++) {
        if ((bits & (1 << bit)) == 0) {
          row.set(present[present.length - 1 - bit], null);
        }
      }
      rows.add(row);
    }
    return rows;
  }
}
