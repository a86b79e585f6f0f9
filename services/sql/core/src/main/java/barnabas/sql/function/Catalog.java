package barnabas.sql.function;

import static java.util.Objects.requireNonNull;

import barnabas.sql.function.Definition.Kind;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The functions of one category, by name. Written only by the static initializer of the class that
/// defines them.
final class Catalog {
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private final String category;

  Catalog(String category) {
    this.category = category;
  }

  Entry scalar(String name, String description) {
    return add(name, Kind.SCALAR, category, description);
  }

  Entry aggregate(String name, String description) {
    return add(name, Kind.AGGREGATE, category, description);
  }

  Entry add(String name, Kind kind, String ownCategory, String description) {
    var entry = new Entry(name, kind, ownCategory, description);
    entries.put(name, entry);
    return entry;
  }

  void synonym(String name, String of) {
    entries.put(name, requireNonNull(entries.get(of)).synonym(name));
  }

  @Nullable Entry find(String name) {
    return entries.get(name);
  }

  Collection<Entry> entries() {
    return entries.values();
  }
}
