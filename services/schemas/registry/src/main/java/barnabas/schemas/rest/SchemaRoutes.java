package barnabas.schemas.rest;

import barnabas.metadata.acl.Operation;
import barnabas.schemas.avro.AvroSchema;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.protobuf.ProtobufSchema;
import barnabas.schemas.registry.Contracts;
import barnabas.schemas.registry.Lookup;
import barnabas.schemas.registry.ParsedSchemas;
import barnabas.schemas.registry.Settings;
import barnabas.schemas.store.Json;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryRefusal;
import barnabas.schemas.store.RegistryState;
import barnabas.schemas.store.SchemaStore;
import barnabas.schemas.store.SchemaVersion;
import barnabas.schemas.store.Subject;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/// The routes below `/schemas`. An id that this node knows is answered without asking another.
record SchemaRoutes(SchemaStore store, ParsedSchemas schemas) {
  static final String SERIALIZED = "serialized";

  Object list(Call call) {
    RegistryState state = store.latest();
    Lookup lookup = new Lookup(state, call.flag("deleted"));
    boolean latestOnly = call.flag("latestOnly");
    var prefix = call.subjectPrefix();
    String ruleType = call.text("ruleType");
    Map<Subject, List<Subject>> aliases =
        call.flag("aliases") ? new Settings(state).aliases() : Map.of();
    Function<SchemaVersion, Stream<Subject>> aliasesOf =
        each ->
            aliases.getOrDefault(each.subject(), List.of()).stream()
                .filter(call.caller()::mayDescribe);
    return call.page(
        state.versions().all().stream()
            .filter(lookup::counts)
            .filter(each -> prefix.test(each.subject()) || aliasesOf.apply(each).anyMatch(prefix))
            .filter(each -> call.caller().mayDescribe(each.subject()))
            .filter(
                each -> !latestOnly || lookup.version(each.subject(), Lookup.LATEST).equals(each))
            .filter(each -> ruleType.isEmpty() || Contracts.hasRuleOfType(each.content(), ruleType))
            .map(each -> withAliases(each, aliasesOf.apply(each))));
  }

  Object byId(Call call) {
    Found found = find(call, state -> withId(call, state));
    ObjectNode json = schemaOf(call, found);
    versionInSubject(call, found)
        .ifPresent(
            each -> json.setAll(each.toJson().retain("subject", "version", "ts", "deleted")));
    if (call.flag("fetchMaxId")) {
      json.put("maxId", store.latest().lastId(found.version.subject().context()));
    }
    return json;
  }

  ParsedSchema parsed(Caller caller, SchemaId id, String subject, boolean latest) {
    var query = Map.of("subject", List.of(subject));
    String text =
        switch (id) {
          case SchemaId.Numeric numeric -> Integer.toString(numeric.id());
          case SchemaId.Guid guid -> guid.guid().toString();
        };
    var call = new Call(caller, null, List.of(text), query, Json.object());
    Function<RegistryState, Stream<SchemaVersion>> candidates =
        state -> id instanceof SchemaId.Guid ? withGuid(call, state) : withId(call, state);
    if (!latest
        && candidates
            .apply(store.cached())
            .noneMatch(each -> caller.mayRead(each.key(), store.cached()))) {
      throw notFound(call);
    }
    Found found = find(call, candidates);
    return schemas.of(found.version, found.state);
  }

  Object textById(Call call) {
    return new Routes.Text(
        schemaOf(call, find(call, state -> withId(call, state))).path("schema").asText());
  }

  Object subjectsById(Call call) {
    return call.page(usersOfId(call).map(each -> each.subject().toString()).distinct());
  }

  Object versionsById(Call call) {
    return call.page(
        usersOfId(call)
            .map(
                each ->
                    Json.object()
                        .put("subject", each.subject().toString())
                        .put("version", each.version())));
  }

  Object byGuid(Call call) {
    return schemaOf(call, find(call, state -> withGuid(call, state)));
  }

  Object idsByGuid(Call call) {
    RegistryState state = store.latest();
    readable(call, state, withGuid(call, state));
    return call.page(
        withGuid(call, state)
            .filter(each -> call.caller().mayDescribe(each.subject()))
            .map(
                each -> Json.object().put("context", each.subject().context()).put("id", each.id()))
            .distinct());
  }

  /// A version as a response, with its schema in the requested `format`.
  ObjectNode format(Call call, SchemaVersion version, RegistryState state) {
    return format(call.text("format"), version, state);
  }

  ObjectNode format(String format, SchemaVersion version, RegistryState state) {
    ObjectNode json = version.toJson();
    SchemaType type = version.content().type();
    if (format.equalsIgnoreCase(SERIALIZED) && type == SchemaType.PROTOBUF) {
      json.put("schema", ((ProtobufSchema) schemas.of(version, state)).base64Descriptor());
    } else if (format.equalsIgnoreCase("resolved") && type == SchemaType.AVRO) {
      json.put("schema", ((AvroSchema) schemas.of(version, state)).resolvedText());
    }
    return json;
  }

  private record Found(SchemaVersion version, RegistryState state) {}

  private static ObjectNode withAliases(SchemaVersion version, Stream<Subject> aliases) {
    List<String> names = aliases.map(Subject::toString).toList();
    return names.isEmpty() ? version.toJson() : version.toJson().putPOJO("aliases", names);
  }

  /// The newest version with the id in the parameter `subject`; if possible, one that is not
  /// deleted.
  private static Optional<SchemaVersion> versionInSubject(Call call, Found found) {
    var subject = new Subject(found.version.subject().context(), call.subjectParameter().name());
    return found
        .state
        .versions()
        .withId(found.version.id(), subject)
        .filter(each -> call.caller().mayRead(each.key(), found.state))
        .max(
            Comparator.comparing((SchemaVersion each) -> !each.deleted())
                .thenComparing(SchemaVersion::version));
  }

  private ObjectNode schemaOf(Call call, Found found) {
    return format(call, found.version, found.state)
        .remove(List.of("subject", "version", "id", "ts", "deleted"));
  }

  private Found find(Call call, Function<RegistryState, Stream<SchemaVersion>> candidates) {
    RegistryState cached = store.cached();
    // With several contexts, a newer state may give the id to another.
    Optional<SchemaVersion> known =
        candidates
            .apply(cached)
            .filter(each -> cached.contexts().size() == 1 || isCertain(call, each))
            .filter(each -> call.caller().mayRead(each.key(), cached))
            .findFirst();
    if (known.isPresent()) {
      return new Found(known.get(), cached);
    }
    RegistryState state = store.latest();
    return new Found(readable(call, state, candidates.apply(state)), state);
  }

  private static boolean isCertain(Call call, SchemaVersion version) {
    Subject asked = call.subjectParameter();
    return asked.isContext()
        || !asked.inDefaultContext()
        || asked.name().equals(version.subject().name());
  }

  private Stream<SchemaVersion> usersOfId(Call call) {
    RegistryState state = store.latest();
    readable(call, state, withId(call, state));
    return withId(call, state)
        .filter(new Lookup(state, call.flag("deleted"))::counts)
        .filter(each -> call.caller().mayDescribe(each.subject()));
  }

  /// The refusal does not name the subject, which the caller may not know.
  private static SchemaVersion readable(
      Call call, RegistryState state, Stream<SchemaVersion> candidates) {
    List<SchemaVersion> all = candidates.toList();
    if (all.isEmpty()) {
      throw notFound(call);
    }
    String needed = "DESCRIBE on a topic whose subject has this schema";
    return all.stream()
        .filter(each -> call.caller().mayRead(each.key(), state))
        .findFirst()
        .orElseThrow(
            () -> call.caller().refuse(Operation.DESCRIBE, all.getFirst().subject(), needed));
  }

  private static Stream<SchemaVersion> withId(Call call, RegistryState state) {
    try {
      int id = Integer.parseInt(call.variables().getFirst());
      return state
          .versions()
          .withId(new Lookup(state, true).contextOf(id, call.subjectParameter()), id);
    } catch (NumberFormatException _) {
      throw notFound(call);
    }
  }

  private static Stream<SchemaVersion> withGuid(Call call, RegistryState state) {
    try {
      return state.versions().withHash(UUID.fromString(call.variables().getFirst()));
    } catch (IllegalArgumentException _) {
      throw notFound(call);
    }
  }

  private static RegistryRefusal notFound(Call call) {
    return RegistryError.SCHEMA_NOT_FOUND.refusal(
        "Schema %s not found", call.variables().getFirst());
  }
}
