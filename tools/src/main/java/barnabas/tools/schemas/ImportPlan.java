package barnabas.tools.schemas;

import barnabas.copy.state.RegistryWriter;
import barnabas.schemas.Schemas;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaReference;
import barnabas.schemas.format.SchemaSource;
import barnabas.schemas.format.SchemaType;
import barnabas.tools.schemas.SchemaVersion.Key;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Decides what an import must write, and what prevents it. It depends only on the content of the
/// two registries, so an interrupted import continues where it stopped. Immutable once built.
final class ImportPlan {
  private final Map<Key, SchemaVersion> existing = new HashMap<>();

  /// The versions of both registries, to resolve references.
  private final Map<Key, SchemaVersion> all = new HashMap<>();

  private final Set<String> conflicts = new LinkedHashSet<>();
  private final List<SchemaVersion> ordered = new ArrayList<>();
  private final SortedMap<String, ObjectNode> configs = new TreeMap<>();

  private final List<SchemaVersion> placeholders = new ArrayList<>();
  private final List<Integer> reusedIds;

  private record Id(String context, int id) {
    static Id of(SchemaVersion version) {
      return new Id(SchemaVersion.contextOf(version.subject()), version.id());
    }
  }

  ImportPlan(RegistrySnapshot source, RegistrySnapshot target) {
    Map<Id, SchemaVersion> ids = new HashMap<>();
    for (SchemaVersion each : target.versions()) {
      existing.put(each.key(), each);
      ids.putIfAbsent(Id.of(each), each);
    }
    reusedIds =
        source.versions().stream()
            .map(Id::of)
            .filter(
                each ->
                    !ids.containsKey(each)
                        && each.id <= target.lastIds().getOrDefault(each.context, 0))
            .map(Id::id)
            .distinct()
            .sorted()
            .toList();
    all.putAll(existing);
    source.versions().forEach(each -> all.put(each.key(), each));
    SortedMap<String, Queue<SchemaVersion>> waiting = new TreeMap<>();
    for (SchemaVersion each :
        source.versions().stream().sorted(Comparator.comparing(SchemaVersion::version)).toList()) {
      findConflicts(each, ids.computeIfAbsent(Id.of(each), _ -> each));
      waiting.computeIfAbsent(each.subject(), _ -> new ArrayDeque<>()).add(each);
    }
    waiting.keySet().forEach(subject -> order(new Key(subject, Integer.MAX_VALUE), waiting));
    source.configs().forEach((scope, config) -> addIfDifferent(scope, config, target));
    source
        .lastIds()
        .forEach(
            (context, id) -> {
              SchemaVersion placeholder = placeholder(context, id);
              if (existing.get(placeholder.key()) instanceof SchemaVersion leftOver) {
                placeholders.add(leftOver);
              } else if (id > target.lastIds().getOrDefault(context, 0)
                  && !ids.containsKey(new Id(context, id))) {
                placeholders.add(placeholder);
              }
            });
  }

  /// The versions to import and delete permanently, so that the target gives out only higher ids.
  List<SchemaVersion> placeholders() {
    return placeholders;
  }

  /// The added ids that the target may have given to schemas that are now permanently deleted.
  List<Integer> reusedIds() {
    return reusedIds;
  }

  /// A line for each reason why the import can't be done.
  List<String> conflicts() {
    return List.copyOf(conflicts);
  }

  /// The versions that the target lacks, each after earlier ones and after its references.
  List<SchemaVersion> additions() {
    return ordered.stream().filter(each -> !existing.containsKey(each.key())).toList();
  }

  /// The versions to soft-delete after the additions, each before its references.
  List<SchemaVersion> deletions() {
    return ordered.reversed().stream()
        .filter(each -> each.deleted() && !isDeletedInTarget(each))
        .toList();
  }

  /// The configs that the target lacks, by scope.
  SortedMap<String, ObjectNode> configs() {
    return configs;
  }

  private static SchemaVersion placeholder(String context, int id) {
    return SchemaVersion.of(
        JsonNodeFactory.instance
            .objectNode()
            .put("subject", context + RegistryWriter.RESERVED + id)
            .put("version", 1)
            .put("id", id)
            .put("schemaType", "JSON")
            .put("schema", "{\"title\":\"reserved " + id + "\",\"not\":{}}"),
        false);
  }

  /// @param holder a version that has the same id, which may be this one
  private void findConflicts(SchemaVersion wanted, SchemaVersion holder) {
    SchemaVersion here = existing.get(wanted.key());
    if (here != null && here.id() != wanted.id()) {
      conflicts.add(
          "%s has id %d here, and id %d in the source"
              .formatted(wanted.key(), here.id(), wanted.id()));
    } else if (isDeletedInTarget(wanted) && !wanted.deleted()) {
      conflicts.add(wanted.key() + " is soft-deleted here, but not in the source");
    }
    if (!isSameSchema(wanted, holder)) {
      conflicts.add(
          "id %d of %s is taken by another schema, that of %s"
              .formatted(wanted.id(), wanted.key(), holder.key()));
    }
    if (here == null) {
      try {
        parse(wanted);
      } catch (InvalidSchemaException e) {
        conflicts.add(wanted.key() + " is invalid: " + e.getMessage());
      }
    }
  }

  private boolean isDeletedInTarget(SchemaVersion version) {
    SchemaVersion here = existing.get(version.key());
    return here != null && here.deleted();
  }

  /// Registries format the same schema differently.
  private boolean isSameSchema(SchemaVersion one, SchemaVersion other) {
    return one.type().equals(other.type())
        && one.references().equals(other.references())
        && Stream.of("metadata", "ruleSet")
            .allMatch(field -> part(one, field).equals(part(other, field)))
        && (one.text().equals(other.text()) || canonical(one).equals(canonical(other)));
  }

  private static Object part(SchemaVersion version, String field) {
    return version.json().hasNonNull(field) ? version.json().path(field) : "";
  }

  /// An invalid schema has no other form than its text.
  private String canonical(SchemaVersion version) {
    try {
      return parse(version).canonicalText();
    } catch (InvalidSchemaException invalid) {
      return version.text();
    }
  }

  private ParsedSchema parse(SchemaVersion version) {
    SchemaType type =
        Stream.of(SchemaType.values())
            .filter(each -> each.name().equals(version.type()))
            .findFirst()
            .orElseThrow(() -> new InvalidSchemaException("it has the type " + version.type()));
    var imports = SchemaReference.resolve(version.references(), this::target);
    return Schemas.parse(new SchemaSource(type, version.text(), imports));
  }

  private SchemaReference.Target target(SchemaReference reference) {
    Key key = new Key(reference.subject(), reference.version());
    SchemaVersion found = all.get(key);
    if (found == null) {
      throw new InvalidSchemaException("it refers to " + key + ", which neither side has");
    }
    return new SchemaReference.Target(found.text(), found.references());
  }

  /// Moves a subject's waiting versions up to this one into the order.
  private void order(Key last, Map<String, Queue<SchemaVersion>> waiting) {
    Queue<SchemaVersion> queue = waiting.get(last.subject());
    while (queue != null && !queue.isEmpty() && queue.element().version() <= last.version()) {
      SchemaVersion next = queue.remove();
      next.references().forEach(each -> order(new Key(each.subject(), each.version()), waiting));
      ordered.add(next);
    }
  }

  private void addIfDifferent(String scope, ObjectNode config, RegistrySnapshot target) {
    ObjectNode here = target.configs().get(scope);
    if (here == null || !here.properties().containsAll(config.properties())) {
      configs.put(scope, config);
    }
  }
}
