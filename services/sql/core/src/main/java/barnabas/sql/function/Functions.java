package barnabas.sql.function;

import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The registry of all functions. Each built-in category is initialized on first use, which
/// shortens the time to a query's first row.
public final class Functions {
  /// The built-in functions that ksqlDB lacks, so that a jar written for it may have these names.
  private static final Set<String> REPLACEABLE = Set.of("LENGTH", "LOWER", "NOW", "UPPER");

  private static volatile Map<String, FunctionEntry> userDefined = Map.of();

  private Functions() {}

  /// Sets the user-defined functions, by their upper-case names. None may be reserved.
  public static void install(Map<String, FunctionEntry> entries) {
    userDefined = Map.copyOf(entries);
  }

  public static boolean isReserved(String upperCaseName) {
    return !REPLACEABLE.contains(upperCaseName) && builtIn(upperCaseName) != null;
  }

  public static @Nullable Definition find(String upperCaseName) {
    FunctionEntry entry = search(upperCaseName);
    return entry == null ? null : entry.definition();
  }

  /// In the order of their names.
  public static List<Definition> all() {
    return Stream.concat(
            Arrays.stream(Category.values())
                .flatMap(each -> each.catalog().entries().stream())
                .filter(each -> !userDefined.containsKey(each.definition().name())),
            userDefined.values().stream())
        .map(FunctionEntry::definition)
        .sorted(Comparator.comparing(Definition::name))
        .toList();
  }

  /// Binds a scalar function or a table function.
  ///
  /// @throws SqlRefusal if there is none of this name, or it does not take these arguments
  public static Scalar scalar(String name, List<Argument> arguments) {
    return entry(name).scalar(arguments);
  }

  /// Binds a function as a given language version defines it.
  public static Scalar scalar(String name, List<Argument> arguments, Language language) {
    FunctionEntry earlier = language == Language.V1 ? Version1Functions.CATALOG.find(name) : null;
    if (earlier == null && !language.isAtLeast(Language.V3)) {
      earlier = Version2Functions.CATALOG.find(name);
    }
    return earlier == null ? scalar(name, arguments) : earlier.scalar(arguments);
  }

  /// Binds an aggregate function. It is [Aggregate.Reversible] if it can aggregate a table.
  ///
  /// @throws SqlRefusal if there is none of this name, or it does not take these arguments
  public static Aggregate aggregate(String name, List<Argument> arguments, Language language) {
    FunctionEntry earlier =
        language.isAtLeast(Language.V6) ? null : Version5Functions.CATALOG.find(name);
    return (earlier == null ? entry(name) : earlier).aggregate(arguments);
  }

  private static FunctionEntry entry(String name) {
    FunctionEntry entry = search(name);
    if (entry == null) {
      throw SqlRefusal.unknown(
          SqlRefusal.Missing.FUNCTION,
          "Can't find any functions with the name '" + name + "'. SHOW FUNCTIONS lists them.");
    }
    return entry;
  }

  private static @Nullable FunctionEntry search(String name) {
    FunctionEntry entry = userDefined.get(name);
    return entry == null ? builtIn(name) : entry;
  }

  private static @Nullable FunctionEntry builtIn(String name) {
    for (boolean likely : new boolean[] {true, false}) {
      for (Category category : Category.values()) {
        FunctionEntry entry =
            category.isLikely(name) == likely ? category.catalog().find(name) : null;
        if (entry != null) {
          return entry;
        }
      }
    }
    return null;
  }

  /// The function categories. Each has name fragments for which it is searched first, purely as an
  /// optimization.
  private enum Category {
    AGGREGATE("COUNT"),
    CONDITIONAL("NULL"),
    STRING("SPLIT MASK UCASE LCASE"),
    TIME("TIME DATE NOW"),
    NUMBER("ROUND ABS CEIL FLOOR GEO_"),
    COLLECTION("ARRAY MAP EXPLODE TRANSFORM FILTER REDUCE"),
    JSON("JSON"),
    REGEX("REGEXP"),
    BYTES("BYTES UUID MD5"),
    URL("URL_");

    private final String hints;

    Category(String hints) {
      this.hints = hints;
    }

    boolean isLikely(String name) {
      return Stream.of(hints.split(" ", -1)).anyMatch(hint -> name.contains(hint));
    }

    FunctionCatalog catalog() {
      return switch (this) {
        case AGGREGATE -> AggregateFunctions.CATALOG;
        case CONDITIONAL -> ConditionalFunctions.CATALOG;
        case STRING -> StringFunctions.CATALOG;
        case TIME -> TimeFunctions.CATALOG;
        case NUMBER -> NumberFunctions.CATALOG;
        case COLLECTION -> CollectionFunctions.CATALOG;
        case JSON -> JsonFunctions.CATALOG;
        case REGEX -> RegexFunctions.CATALOG;
        case BYTES -> BytesFunctions.CATALOG;
        case URL -> UrlFunctions.CATALOG;
      };
    }
  }
}
