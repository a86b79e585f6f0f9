package barnabas.schemas.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;

/// An entry of a schema's `references`: the name by which it imports a version of a subject.
public record SchemaReference(String name, String subject, int version) {
  /// The limit on the schemas that one schema refers to, directly or not.
  public static final int IMPORTS_MAX = 500;

  /// A schema that is referred to.
  public record Target(String text, List<SchemaReference> references) {}

  public SchemaReference withSubject(String other) {
    return new SchemaReference(name, other, version);
  }

  /// Reads a `references` array, which may be missing or null.
  ///
  /// @throws InvalidSchemaException if it is malformed
  public static List<SchemaReference> listOf(JsonNode array) {
    if (!array.isArray() && !array.isMissingNode() && !array.isNull()) {
      throw new InvalidSchemaException("references must be an array");
    }
    List<SchemaReference> references = new ArrayList<>();
    for (JsonNode each : array) {
      int version = JsonText.intField(each, "version", 0);
      if (!each.path("name").isTextual() || !each.path("subject").isTextual() || version == 0) {
        throw new InvalidSchemaException("each reference needs a name, a subject and a version");
      }
      references.add(
          new SchemaReference(each.path("name").asText(), each.path("subject").asText(), version));
    }
    return List.copyOf(references);
  }

  /// Collects [SchemaSource#imports]. Of two references with the same name, the first counts: the
  /// registry refuses such a schema if they differ, but an imported one must stay readable.
  ///
  /// @throws InvalidSchemaException if there are more than [#IMPORTS_MAX]
  public static SequencedMap<String, String> resolve(
      List<SchemaReference> references, Function<SchemaReference, Target> targets) {
    SequencedMap<String, String> imports = new LinkedHashMap<>();
    collect(references, targets, new HashSet<>(), imports);
    return imports;
  }

  private static void collect(
      List<SchemaReference> references,
      Function<SchemaReference, Target> targets,
      Set<String> seen,
      SequencedMap<String, String> imports) {
    for (SchemaReference reference : references) {
      if (seen.add(reference.name)) {
        if (seen.size() > IMPORTS_MAX) {
          throw new InvalidSchemaException(
              "the schema refers to more than " + IMPORTS_MAX + " schemas");
        }
        Target target = targets.apply(reference);
        collect(target.references, targets, seen, imports);
        imports.put(reference.name, target.text);
      }
    }
  }
}
