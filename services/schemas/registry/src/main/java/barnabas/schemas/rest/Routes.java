package barnabas.schemas.rest;

import barnabas.http.Router;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.registry.ParsedSchemas;
import barnabas.schemas.store.Json;
import barnabas.schemas.store.SchemaStore;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The table of the REST API's routes. Immutable once it is built.
public final class Routes {
  /// The result of a route that answers with status 204.
  static final Object NO_CONTENT = new Object();

  private final SchemaRoutes schemas;
  private final Router<Function<Call, Object>> routes = new Router<>("HTTP 404 Not Found");

  /// A result that is sent as it is, and not as a JSON string.
  record Text(String text) {}

  /// A request's route.
  ///
  /// @param context null unless the path begins with one
  /// @param action returns a [Text], [#NO_CONTENT], or what Jackson can write
  record Match(@Nullable String context, List<String> variables, Function<Call, Object> action) {}

  public Routes(SchemaStore store, ParsedSchemas parsed) {
    schemas = new SchemaRoutes(store, parsed);
    routes.add("GET schemas/ids/{id}", schemas::byId);
    routes.add("GET schemas/ids/{id}/schema", schemas::textById);
    routes.add("GET schemas/ids/{id}/subjects", schemas::subjectsById);
    routes.add("GET schemas/ids/{id}/versions", schemas::versionsById);
    routes.add("GET schemas/guids/{guid}", schemas::byGuid);
    routes.add("GET schemas/guids/{guid}/ids", schemas::idsByGuid);
    routes.add("GET schemas/types", _ -> SchemaType.values());
    routes.add("GET schemas", schemas::list);

    var subjects = new SubjectRoutes(store, schemas);
    routes.add("GET subjects", subjects::list);
    routes.add("POST subjects/{subject}", subjects::lookUp);
    routes.add("DELETE subjects/{subject}", subjects::deleteSubject);
    routes.add("GET subjects/{subject}/metadata", subjects::byMetadata);
    routes.add("GET subjects/{subject}/versions", subjects::versions);
    routes.add("POST subjects/{subject}/versions", subjects::register);
    routes.add("GET subjects/{subject}/versions/{version}", subjects::version);
    routes.add("DELETE subjects/{subject}/versions/{version}", subjects::deleteVersion);
    routes.add("GET subjects/{subject}/versions/{version}/schema", subjects::text);
    routes.add("GET subjects/{subject}/versions/{version}/referencedby", subjects::referencedBy);
    routes.add("POST compatibility/subjects/{subject}/versions", subjects::compatibility);
    routes.add("POST compatibility/subjects/{subject}/versions/{version}", subjects::compatibility);

    var settings = new SettingRoutes(store);
    for (String scope : List.of("", "/{scope}")) {
      routes.add("GET config" + scope, settings::config);
      routes.add("PUT config" + scope, settings::updateConfig);
      routes.add("DELETE config" + scope, settings::deleteConfig);
      routes.add("GET mode" + scope, settings::mode);
      routes.add("PUT mode" + scope, settings::updateMode);
      routes.add("DELETE mode" + scope, settings::deleteMode);
    }
    routes.add("GET contexts", settings::contexts);
    routes.add("DELETE contexts/{context}", settings::deleteContext);

    var metadata = new MetadataRoutes(store);
    routes.add("GET v1/metadata/id", _ -> metadata.id());
    routes.add("GET v1/metadata/version", _ -> metadata.version());
    routes.add("GET /", _ -> Json.object());
    routes.add("POST /", _ -> Json.object());
  }

  SchemaRoutes schemas() {
    return schemas;
  }

  /// @param segments of the path, decoded
  Match match(String method, List<String> segments) {
    boolean inContext = segments.size() > 2 && segments.getFirst().equals("contexts");
    String context = inContext ? contextNamed(segments.get(1)) : null;
    List<String> path = segments.subList(inContext ? 2 : 0, segments.size());
    Router.Match<Function<Call, Object>> found = routes.match(method, path);
    return new Match(context, List.copyOf(found.variables().values()), found.target());
  }

  /// Accepts `name`, `.name` and `:.name:`.
  static String contextNamed(String segment) {
    String name = segment.replaceAll("^:|:$", "");
    return name.startsWith(".") ? name : "." + name;
  }
}
