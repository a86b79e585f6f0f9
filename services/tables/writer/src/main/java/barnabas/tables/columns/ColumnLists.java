package barnabas.tables.columns;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.admin.text.Counts;
import barnabas.metadata.config.NameSuggestion;
import barnabas.sql.format.Json;
import barnabas.sql.format.JsonTree;
import barnabas.sql.format.SchemaInference;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import barnabas.sql.type.SqlType;
import barnabas.tables.catalog.JsonColumns;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.errors.DataException;

/// Parses a list of columns for plain JSON, checks it against a sample of values, and infers one.
/// Owned by one thread.
public final class ColumnLists {
  /// Of an inferred list, which must fit into a config, and leave a table room for later columns.
  private static final int BYTES_MAX = 30_000;

  private static final int FIELDS_MAX = 900;
  private static final int NAMED_MAX = 10;
  private static final Pattern WORD =
      Pattern.compile("`[^`]*`|\"[^\"]*\"|([\\p{L}\\p{M}\\p{N}_@]+)");

  private final SchemaInference inference = SchemaInference.keepingSpellings();
  private final List<JsonTree> objects = new ArrayList<>();

  /// @throws barnabas.admin.text.ToolFailure if the list is malformed
  public static Schema parse(String list) {
    try {
      return JsonValues.columns(list);
    } catch (SqlRefusal | DataException e) {
      // A syntax error refers to a statement that the user has not written.
      throw JsonColumns.refusal(
          e instanceof SqlRefusal refusal && refusal.kind() == SqlRefusal.Kind.SYNTAX
              ? "expected names and types such as 'page STRING, `from` INT', with backticks around reserved words, not '%s'"
                  .formatted(list)
              : String.valueOf(e.getMessage()));
    }
  }

  /// Adds a value to the sample. It may be any bytes.
  public void add(ByteBuffer value) {
    inference.add(value.duplicate());
    try {
      objects.add(Json.read(value.duplicate(), in -> Json.branch(in, () -> {})));
    } catch (SqlRefusal _) {
      // The preview of the rows reports this value, with the writer's reason.
    }
  }

  /// Whether at least half of the values are JSON objects, and one has a field.
  public boolean isJson() {
    return !inferredFields().isEmpty();
  }

  /// A list in which the named columns, also nested ones, have their new types, and the other
  /// columns stay as they are.
  public static String override(String list, String named) {
    return list.isEmpty() ? named : text(override(fieldsOf(list), fieldsOf(named)));
  }

  /// A list with further columns for the sample's fields that it lacks, also nested ones.
  ///
  /// @param list may be empty
  /// @param warnings gets the fields that can't have a column
  public String extend(String list, List<String> warnings) {
    List<Field> known = list.isEmpty() ? List.of() : fieldsOf(list);
    var extension =
        new Extension(
            BYTES_MAX - Math.max(list.getBytes(UTF_8).length, text(known).getBytes(UTF_8).length));
    List<Field> all = extension.extend(known, inferredFields(), "");
    List<String> omitted = extension.omitted;
    if (!omitted.isEmpty()) {
      warnings.add(
          "these fields get no column, and stay in _kafka.value: %s. A table is limited in its columns and their names, and a name in upper case needs its lower-case form"
              .formatted(quoted(omitted)));
    }
    if (known.isEmpty() || !all.subList(0, known.size()).equals(known)) {
      return text(all);
    }
    // The user's text stays if no column in it changes.
    return all.size() == known.size()
        ? list
        : list + ", " + text(all.subList(known.size(), all.size()));
  }

  /// Puts backticks around the names that SQL's upper case would alter, as `größe` to `grösse`.
  /// They get the sample's spelling, since a name in backticks matches only in its own case.
  ///
  /// @param isColumn tells the names that an existing table has, which stay as they are
  public String keepNames(String list, Predicate<String> isColumn) {
    Map<String, String> spellings = new HashMap<>();
    objects.forEach(each -> addSpellings(each, spellings));
    return WORD.matcher(list)
        .replaceAll(
            match -> {
              String word = match.group();
              String small = word.toLowerCase(Locale.ROOT);
              String folded = JsonValues.folded(word);
              return Matcher.quoteReplacement(
                  match.group(1) == null || folded.equals(small) || isColumn.test(folded)
                      ? word
                      : Field.quoted(spellings.getOrDefault(folded, small)));
            });
  }

  /// A warning for each column, also a nested one, that matches no field of the sample.
  public List<String> unmatched(Schema columns) {
    List<String> warnings = new ArrayList<>();
    addUnmatched(columns, objects, "", warnings);
    return warnings;
  }

  private List<Field> inferredFields() {
    return inference.columns(Set.of(), SchemaInference.Numeric.NONE);
  }

  private static List<Field> fieldsOf(String list) {
    var _ = parse(list);
    return JsonValues.type(list).fields();
  }

  private static String text(List<Field> columns) {
    return columns.stream().map(Field::toString).collect(Collectors.joining(", "));
  }

  private static List<Field> override(List<Field> old, List<Field> named) {
    List<Field> all = new ArrayList<>(old);
    for (Field each : named) {
      int index = Field.indexOf(each.name(), old, Field::name).orElse(-1);
      String name = index < 0 ? each.name() : old.get(index).name();
      if (index < 0
          || (!name.equals(each.name())
              && named.stream().anyMatch(other -> other.name().equals(name)))) {
        all.add(each);
      } else {
        // A name without backticks has lost its letter case, so the column keeps its spelling.
        boolean isFolded = each.name().equals(JsonValues.folded(name));
        all.set(
            index,
            new Field(isFolded ? name : each.name(), override(old.get(index).type(), each.type())));
      }
    }
    return all;
  }

  private static SqlType override(SqlType old, SqlType named) {
    return switch (named) {
      case SqlType.Struct(List<Field> fields) when old instanceof SqlType.Struct struct ->
          new SqlType.Struct(override(struct.fields(), fields));
      case SqlType.ArrayOf(SqlType element) when old instanceof SqlType.ArrayOf array ->
          new SqlType.ArrayOf(override(array.element(), element));
      case SqlType.Struct _,
          SqlType.ArrayOf _,
          SqlType.MapOf _,
          SqlType.Simple _,
          SqlType.Decimal _ ->
          named;
    };
  }

  /// A list has no way to tell `ID` from `id`, since a name in upper case becomes lower case.
  private static boolean hasUsableName(Field field, List<Field> siblings) {
    String name = field.name();
    String column = JsonValues.columnName(name);
    return SchemaMerge.isUsableName(name)
        && (column.equals(name) || siblings.stream().noneMatch(each -> each.name().equals(column)));
  }

  /// The number of Iceberg fields of a type; above the limit if a nested name is not usable.
  private static int count(SqlType type) {
    return switch (type) {
      case SqlType.ArrayOf(SqlType element) -> 1 + count(element);
      case SqlType.Struct(List<Field> fields) ->
          1
              + fields.stream()
                  .mapToInt(each -> hasUsableName(each, fields) ? count(each.type()) : FIELDS_MAX)
                  .sum();
      case SqlType.Simple _, SqlType.Decimal _, SqlType.MapOf _ -> 1;
    };
  }

  private static int bytes(Field column) {
    return (column + ", ").getBytes(UTF_8).length;
  }

  private static void addSpellings(JsonTree value, Map<String, String> spellings) {
    members(value).forEach((name, _) -> spellings.putIfAbsent(JsonValues.folded(name), name));
    parts(value).forEach(each -> addSpellings(each, spellings));
  }

  private static Map<String, JsonTree> members(JsonTree value) {
    return value instanceof JsonTree.Members object ? object.members() : Map.of();
  }

  private static Stream<JsonTree> parts(JsonTree value) {
    return value instanceof JsonTree.Items array
        ? array.items().stream()
        : members(value).values().stream();
  }

  private static void addUnmatched(
      Schema type, List<JsonTree> values, String path, List<String> warnings) {
    if (type.type() == Schema.Type.ARRAY || type.type() == Schema.Type.MAP) {
      List<JsonTree> elements = values.stream().flatMap(ColumnLists::parts).toList();
      addUnmatched(type.valueSchema(), elements, path, warnings);
    }
    if (type.type() != Schema.Type.STRUCT
        || values.stream().noneMatch(JsonTree.Members.class::isInstance)) {
      return;
    }
    Map<String, List<JsonTree>> byColumn = new HashMap<>();
    Set<String> others = new LinkedHashSet<>();
    for (JsonTree value : values) {
      members(value)
          .forEach(
              (name, member) -> {
                var column = JsonValues.column(type, name);
                if (column == null) {
                  others.add(name);
                } else {
                  byColumn.computeIfAbsent(column.name(), _ -> new ArrayList<>()).add(member);
                }
              });
    }
    for (var column : type.fields()) {
      if (byColumn.get(column.name()) instanceof List<JsonTree> members) {
        addUnmatched(column.schema(), members, path + column.name() + ".", warnings);
      } else {
        String nearest =
            NameSuggestion.question(others.stream().map(Field::quoted).toList(), column.name());
        warnings.add(
            "the column %s%s matches no field of the sampled values, so it would be null%s"
                .formatted(
                    path,
                    column.name(),
                    !nearest.isEmpty() || others.isEmpty()
                        ? nearest
                        : "; the fields without a column are " + quoted(others)));
      }
    }
  }

  private static String quoted(Collection<String> names) {
    return Counts.some(names.stream().map(Field::quoted).toList(), NAMED_MAX);
  }

  /// Adds inferred fields to columns, within the limits of a list.
  private static final class Extension {
    private final List<String> omitted = new ArrayList<>();
    private int bytesLeft;
    private int fieldsLeft = FIELDS_MAX;

    Extension(int bytesLeft) {
      this.bytesLeft = bytesLeft;
    }

    /// The known columns come first.
    List<Field> extend(List<Field> known, List<Field> inferred, String path) {
      List<String> names = known.stream().map(each -> JsonValues.columnName(each.name())).toList();
      List<Field> all = new ArrayList<>(known);
      for (Field each : inferred) {
        int index =
            names.indexOf(
                names.contains(each.name()) ? each.name() : JsonValues.folded(each.name()));
        if (index >= 0) {
          Field column = all.get(index);
          SqlType type = extend(column.type(), each.type(), path + each.name() + ".");
          all.set(index, new Field(column.name(), type));
          continue;
        }
        boolean fits = count(each.type()) <= fieldsLeft && bytes(each) <= bytesLeft;
        Field column = fits ? each : new Field(each.name(), SqlType.Simple.STRING);
        if (hasUsableName(each, inferred) && fieldsLeft > 0 && bytes(column) <= bytesLeft) {
          all.add(column);
          bytesLeft -= bytes(column);
          fieldsLeft -= count(column.type());
        } else {
          omitted.add(path + each.name());
        }
      }
      return all;
    }

    private SqlType extend(SqlType known, SqlType inferred, String path) {
      return switch (known) {
        case SqlType.Struct(List<Field> fields) when inferred instanceof SqlType.Struct struct ->
            new SqlType.Struct(extend(fields, struct.fields(), path));
        case SqlType.ArrayOf(SqlType element) when inferred instanceof SqlType.ArrayOf array ->
            new SqlType.ArrayOf(extend(element, array.element(), path));
        case SqlType.Struct _,
            SqlType.ArrayOf _,
            SqlType.MapOf _,
            SqlType.Simple _,
            SqlType.Decimal _ ->
            known;
      };
    }
  }
}
