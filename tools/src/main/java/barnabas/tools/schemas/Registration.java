package barnabas.tools.schemas;

import barnabas.admin.text.ToolFailure;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.format.CompatibilityLevel;
import barnabas.schemas.format.CompatibilityPolicy;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaReference;
import barnabas.tools.schemas.SchemaFile.Import;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Looks up, checks or registers one schema file with its imports. The imports go into the context
/// of the file's subject. Owned by the command's thread.
final class Registration {

  private final Registry registry;
  private final String query;
  private final Import root;

  /// The results of lookups, since several files may import the same.
  private final Map<Place, Optional<SchemaVersion>> found = new HashMap<>();

  /// A version that a registration has added, or has found to exist.
  record Outcome(String file, String subject, int version, int id, boolean added) {}

  private record Place(String subject, String text) {}

  Registration(Registry registry, String subject, SchemaFile file, boolean normalize) {
    this.registry = registry;
    this.query = "?normalize=" + normalize;
    this.root = new Import("", subject, file);
  }

  /// The version that has the schema of this file or of one of its imports, if any.
  @Nullable SchemaVersion lookUp(Import schema) {
    Optional<SchemaVersion> known = found.get(place(schema));
    if (known == null) {
      JsonNode request = request(schema);
      known =
          Optional.ofNullable(request)
              .map(body -> registry.findVersion("POST", subject(schema), query, body))
              .map(response -> SchemaVersion.of(response, false));
      found.put(place(schema), known);
    }
    return known.orElse(null);
  }

  @Nullable SchemaVersion lookUp() {
    return lookUp(root);
  }

  /// Why the file or one of its imports would be refused, a sentence each. Changes nothing.
  List<String> problems() {
    List<String> problems = new ArrayList<>();
    for (Import each : inOrder()) {
      if (lookUp(each) == null) {
        String origin = each == root ? "" : each.file().path() + " as " + subject(each) + ": ";
        problems(each).forEach(problem -> problems.add(origin + problem));
      }
    }
    return problems;
  }

  /// Registers the imports and then the file, unless their subjects have them.
  ///
  /// @param report called for each of them
  /// @return the file's id
  int register(Consumer<Outcome> report) {
    // Otherwise a refusal of the file would leave its imports registered.
    List<String> problems = request(root) == null ? problems() : List.of();
    if (!problems.isEmpty()) {
      throw new ToolFailure(
          "%s is incompatible with %s, so nothing of it was registered: %s"
              .formatted(root.file().path(), root.subject(), String.join(" ", problems)));
    }
    int id = 0;
    for (Import each : inOrder()) {
      SchemaVersion known = lookUp(each);
      SchemaVersion version = known == null ? add(each) : known;
      id = version.id();
      String file = each.file().path().toString();
      report.accept(new Outcome(file, subject(each), version.version(), id, known == null));
    }
    return id;
  }

  private SchemaVersion add(Import schema) {
    String path = Registry.path(subject(schema));
    JsonNode request = request(schema);
    try {
      registry.send("POST", path + "/versions" + query, request);
      // Not every registry's response has the version.
      SchemaVersion added = SchemaVersion.of(registry.send("POST", path + query, request), false);
      found.values().removeIf(Optional::isEmpty);
      found.put(place(schema), Optional.of(added));
      return added;
    } catch (ToolFailure refused) {
      throw new ToolFailure(schema.file().path() + ": " + refused.getMessage());
    }
  }

  private List<String> problems(Import schema) {
    JsonNode request = request(schema);
    if (request == null) {
      return problemsFoundLocally(subject(schema), schema.file().parsed());
    }
    String path = "/compatibility" + Registry.path(subject(schema)) + "/versions" + query;
    JsonNode answer = registry.find("POST", path + "&verbose=true", request);
    if (answer == null || answer.path("is_compatible").asBoolean()) {
      return List.of();
    }
    List<String> messages = answer.path("messages").valueStream().map(JsonNode::asText).toList();
    return messages.isEmpty() ? List.of("The registry gives no reason.") : messages;
  }

  /// A registry can't check a schema whose imports it does not have.
  private List<String> problemsFoundLocally(String subject, ParsedSchema schema) {
    List<Integer> numbers = registry.numbers(subject, false);
    String name = numbers.isEmpty() ? "NONE" : Setting.COMPATIBILITY.effective(registry, subject);
    CompatibilityLevel level = CompatibilityLevel.named(name).orElse(CompatibilityLevel.FULL);
    if (level == CompatibilityLevel.NONE) {
      return List.of();
    }
    JsonNode config = registry.get(Setting.COMPATIBILITY.path(subject) + "?defaultToGlobal=true");
    CompatibilityPolicy policy = CompatibilityPolicy.of(config);
    List<String> problems = new ArrayList<>();
    for (int number : level.transitive ? numbers : List.of(numbers.getLast())) {
      ParsedSchema old = registry.parse(registry.version(subject, String.valueOf(number)));
      if (old.type() != schema.type()) {
        problems.add("Version %d is %s, not %s.".formatted(number, old.type(), schema.type()));
      } else {
        problems.addAll(level.conflicts(schema, old, number, policy));
      }
    }
    return problems;
  }

  /// The body of a request about a schema; null if one of its imports is not registered.
  private @Nullable JsonNode request(Import schema) {
    List<SchemaReference> references = new ArrayList<>();
    for (Import each : schema.file().imports()) {
      SchemaVersion version = lookUp(each);
      if (version == null) {
        return null;
      }
      references.add(new SchemaReference(each.name(), subject(each), version.version()));
    }
    return RegistryClient.request(schema.file().parsed().type(), schema.file().text(), references);
  }

  /// All files, each after its imports.
  private List<Import> inOrder() {
    List<Import> order = new ArrayList<>();
    collect(root, new HashSet<>(), order);
    return order;
  }

  private void collect(Import schema, Set<Place> seen, List<Import> order) {
    if (seen.add(place(schema))) {
      schema.file().imports().forEach(each -> collect(each, seen, order));
      order.add(schema);
    }
  }

  private Place place(Import schema) {
    return new Place(subject(schema), schema.file().text());
  }

  private String subject(Import schema) {
    return (schema == root ? "" : SchemaVersion.contextOf(root.subject())) + schema.subject();
  }
}
