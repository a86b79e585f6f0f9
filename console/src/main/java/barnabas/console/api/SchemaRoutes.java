package barnabas.console.api;

import static java.util.Objects.requireNonNullElse;

import barnabas.admin.text.SchemaText;
import barnabas.console.http.Binding;
import barnabas.console.http.Call;
import barnabas.console.http.Route.Confirmation;
import barnabas.console.http.Routes;
import barnabas.http.HttpError;
import barnabas.schemas.rest.SchemaAccess;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.DeltaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The routes for schemas. The registry checks the permissions.
record SchemaRoutes(SchemaAccess registry) {
  record Subjects(List<SubjectRow> subjects) {}

  /// The version, id and type are those of the latest version.
  record SubjectRow(String name, int version, int id, String type) {}

  /// @param versions oldest first
  record SubjectDetails(String name, String compatibility, List<Integer> versions) {}

  /// @param text on several lines
  record SchemaDetails(
      int version, int id, String type, String text, List<SchemaReference> references) {}

  record SchemaReference(String name, String subject, int version) {}

  record VersionPair(int from, int to) {}

  /// All lines of both versions.
  record SchemaDiff(List<DiffLine> lines) {}

  record DiffLine(Change change, String text) {}

  enum Change {
    SAME,
    REMOVED,
    ADDED
  }

  /// @param type `AVRO`, `PROTOBUF` or `JSON`
  record NewSchema(String type, String text, @Nullable List<SchemaReference> references) {}

  record SchemaIdentity(int id) {}

  /// @param compatibility a level of the registry, such as `FULL_TRANSITIVE`
  record SubjectChange(String compatibility) {}

  void addTo(Routes routes) {
    routes.reads("GET schemas", "Lists the subjects.", Subjects.class, this::list);
    routes.reads(
        "GET schemas/{subject}",
        "Lists a subject's versions.",
        SubjectDetails.class,
        this::describe);
    routes.reads(
        "GET schemas/{subject}/versions/{version}",
        "Shows a version, or the latest.",
        SchemaDetails.class,
        call -> version(call, call.path("version")));
    routes.reads(
        "GET schemas/{subject}/diff",
        "Compares two versions.",
        VersionPair.class,
        SchemaDiff.class,
        this::diff);
    routes.changes(
        "POST schemas/{subject}",
        "Registers a schema, if it is compatible.",
        NewSchema.class,
        SchemaIdentity.class,
        this::register);
    routes.changes(
        "PATCH schemas/{subject}",
        "Sets a subject's compatibility level.",
        SubjectChange.class,
        (call, change) ->
            registry.call(
                call.user().caller(),
                "PUT",
                List.of("config", call.path("subject")),
                Map.of(),
                Binding.JSON.createObjectNode().put("compatibility", change.compatibility)));
    routes.changes(
        "DELETE schemas/{subject}",
        "Soft-deletes a subject.",
        Confirmation.class,
        (call, confirmation) ->
            registry.call(
                call.user().caller(),
                "DELETE",
                List.of("subjects", call.confirmed("subject", confirmation.confirm())),
                Map.of(),
                null));
  }

  private Subjects list(Call call) throws InterruptedException {
    List<SubjectRow> rows = new ArrayList<>();
    for (JsonNode name : get(call, Map.of(), "subjects")) {
      try {
        JsonNode latest = get(call, Map.of(), "subjects", name.asText(), "versions", "latest");
        rows.add(
            new SubjectRow(
                name.asText(),
                latest.path("version").asInt(),
                latest.path("id").asInt(),
                type(latest)));
      } catch (HttpError e) {
        // The subject may have been deleted since it was listed.
        if (e.status() != 404) {
          throw e;
        }
      }
    }
    return new Subjects(rows);
  }

  private SubjectDetails describe(Call call) throws InterruptedException {
    String subject = call.path("subject");
    return new SubjectDetails(
        subject,
        get(call, Map.of("defaultToGlobal", "true"), "config", subject)
            .path("compatibilityLevel")
            .asText(),
        get(call, Map.of(), "subjects", subject, "versions")
            .valueStream()
            .map(JsonNode::asInt)
            .toList());
  }

  private SchemaDetails version(Call call, String version) throws InterruptedException {
    JsonNode json = get(call, Map.of(), "subjects", call.path("subject"), "versions", version);
    return new SchemaDetails(
        json.path("version").asInt(),
        json.path("id").asInt(),
        type(json),
        SchemaText.readable(type(json), json.path("schema").asText()),
        json.path("references")
            .valueStream()
            .map(
                each ->
                    new SchemaReference(
                        each.path("name").asText(),
                        each.path("subject").asText(),
                        each.path("version").asInt()))
            .toList());
  }

  private SchemaDiff diff(Call call, VersionPair pair) throws InterruptedException {
    List<String> from = lines(version(call, Integer.toString(pair.from)));
    List<String> to = lines(version(call, Integer.toString(pair.to)));
    List<DiffLine> lines = new ArrayList<>();
    for (AbstractDelta<String> delta : DiffUtils.diff(from, to, true).getDeltas()) {
      boolean same = delta.getType() == DeltaType.EQUAL;
      delta
          .getSource()
          .getLines()
          .forEach(line -> lines.add(new DiffLine(same ? Change.SAME : Change.REMOVED, line)));
      if (!same) {
        delta.getTarget().getLines().forEach(line -> lines.add(new DiffLine(Change.ADDED, line)));
      }
    }
    return new SchemaDiff(lines);
  }

  private SchemaIdentity register(Call call, NewSchema schema) throws InterruptedException {
    ObjectNode body =
        Binding.JSON
            .createObjectNode()
            .put("schemaType", schema.type.toUpperCase(Locale.ROOT))
            .put("schema", schema.text);
    body.set(
        "references", Binding.JSON.valueToTree(requireNonNullElse(schema.references, List.of())));
    List<String> path = List.of("subjects", call.path("subject"), "versions");
    return new SchemaIdentity(
        registry.call(call.user().caller(), "POST", path, Map.of(), body).path("id").asInt());
  }

  private JsonNode get(Call call, Map<String, String> query, String... path)
      throws InterruptedException {
    return registry.call(call.user().caller(), "GET", List.of(path), query, null);
  }

  private static List<String> lines(SchemaDetails schema) {
    return Stream.concat(
            schema.references.stream()
                .map(
                    each ->
                        "reference %s: %s version %d"
                            .formatted(each.name, each.subject, each.version)),
            schema.text.lines())
        .toList();
  }

  private static String type(JsonNode version) {
    return version.path("schemaType").asText("AVRO");
  }
}
