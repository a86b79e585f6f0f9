package barnabas.schemas.rest;

import barnabas.metadata.acl.Operation;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.SchemaReference;
import barnabas.schemas.protobuf.ProtobufSchema;
import barnabas.schemas.registry.Contracts;
import barnabas.schemas.registry.Deletion;
import barnabas.schemas.registry.Lookup;
import barnabas.schemas.registry.Registration;
import barnabas.schemas.registry.Settings;
import barnabas.schemas.store.Change;
import barnabas.schemas.store.Json;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryState;
import barnabas.schemas.store.SchemaContent;
import barnabas.schemas.store.SchemaStore;
import barnabas.schemas.store.SchemaVersion;
import barnabas.schemas.store.Subject;
import barnabas.schemas.store.VersionKey;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routes below `/subjects` and `/compatibility`.
record SubjectRoutes(SchemaStore store, SchemaRoutes schemas) {
  private static final Logger LOG = LoggerFactory.getLogger(SubjectRoutes.class);

  Object list(Call call) {
    RegistryState state = store.latest();
    // The second spelling is that of confluent-kafka for Python.
    boolean deletedOnly = call.flag("deletedOnly") || call.flag("deleted_only");
    Lookup lookup = new Lookup(state, deletedOnly || call.flag("deleted"));
    Lookup live = new Lookup(state, false);
    return call.page(
        state.versions().all().stream()
            .filter(lookup::counts)
            .map(SchemaVersion::subject)
            .distinct()
            .filter(call.subjectPrefix().and(call.caller()::mayDescribe))
            .filter(subject -> !deletedOnly || live.find(subject, Lookup.LATEST).isEmpty())
            .map(Subject::toString));
  }

  Object versions(Call call) {
    RegistryState state = store.latest();
    boolean deletedOnly = call.flag("deletedOnly");
    boolean negative = call.flag("deletedAsNegative");
    return call.page(
        new Lookup(state, deletedOnly || call.flag("deleted"))
            .versions(subject(call, state, Operation.DESCRIBE)).stream()
                .filter(each -> !deletedOnly || each.deleted())
                .map(each -> negative && each.deleted() ? -each.version() : each.version()));
  }

  ObjectNode version(Call call) {
    RegistryState state = store.latest();
    Subject subject = new Settings(state).resolveAlias(call.subject());
    int number = versionNumber(call);
    call.caller().requireRead(new VersionKey(subject, number), state);
    Lookup lookup = new Lookup(state, call.flag("deleted"));
    SchemaVersion version =
        search(call, lookup, subject, each -> lookup.find(each, number))
            .orElseThrow(() -> Lookup.noVersion(number));
    return schemas.format(call, version, state);
  }

  Object text(Call call) {
    return new Routes.Text(version(call).path("schema").asText());
  }

  Object referencedBy(Call call) {
    RegistryState state = store.latest();
    SchemaVersion version =
        new Lookup(state, true)
            .version(subject(call, state, Operation.DESCRIBE), versionNumber(call));
    return call.page(
        state
            .versions()
            .referringTo(version.key())
            .filter(new Lookup(state, call.flag("deleted"))::counts)
            .map(SchemaVersion::id)
            .distinct()
            .sorted());
  }

  /// The newest version that has the metadata properties in the parameters `key` and `value`.
  Object byMetadata(Call call) {
    RegistryState state = store.latest();
    List<String> keys = call.values("key");
    List<String> values = call.values("value");
    if (keys.size() != values.size()) {
      throw RegistryError.BAD_REQUEST.refusal("Each parameter key needs a parameter value.");
    }
    Lookup lookup = new Lookup(state, call.flag("deleted"));
    Predicate<SchemaVersion> matches =
        each ->
            IntStream.range(0, keys.size())
                .allMatch(
                    i -> Contracts.property(each.content(), keys.get(i)).equals(values.get(i)));
    Subject subject = subject(call, state, Operation.DESCRIBE);
    return search(
            call, lookup, subject, each -> lookup.newestFirst(each).filter(matches).findFirst())
        .map(each -> schemas.format(call, each, state))
        .orElseThrow(() -> RegistryError.SCHEMA_NOT_FOUND.refusal("Schema not found"));
  }

  Object lookUp(Call call) {
    RegistryState state = store.latest();
    Subject subject = subject(call, state, Operation.DESCRIBE);
    Lookup lookup = new Lookup(state, call.flag("deleted"));
    return search(
            call,
            lookup,
            subject,
            each ->
                each.equals(subject) || hasReferences(call, state, each.context())
                    ? offer(call, state, each).find(lookup.withDeleted())
                    : Optional.empty())
        .map(each -> schemas.format(call, each, state))
        .orElseThrow(() -> RegistryError.SCHEMA_NOT_FOUND.refusal("Schema not found"));
  }

  /// Without a `format`, a Protobuf descriptor is answered with a descriptor: confluent-kafka for
  /// Python caches the answer under the id, and its deserializer cannot read text.
  Object register(Call call) {
    Registered result = store.change(state -> register(call, state));
    if (result.isNew) {
      call.caller()
          .changed("registered " + result.version.key() + " with id " + result.version.id());
    }
    for (String warning : result.warnings) {
      LOG.warn(
          "schema registry: in {}, {}; the config validateNewSchemas=true refuses such a version",
          result.version.key(),
          warning.replaceAll("\\p{Cntrl}", "?"));
    }
    String format = call.text("format");
    if (format.isEmpty() && ProtobufSchema.isDescriptor(call.body().path("schema").asText(""))) {
      format = SchemaRoutes.SERIALIZED;
    }
    return schemas
        .format(format, result.version, result.state)
        .remove(List.of("subject", "deleted"));
  }

  /// Checks against one version, or as a registration would.
  Object compatibility(Call call) {
    RegistryState state = store.latest();
    Subject subject = subject(call, state, Operation.DESCRIBE);
    Registration offer = offer(call, state, subject);
    Lookup live = new Lookup(state, false);
    List<String> problems;
    if (call.variables().size() == 1) {
      problems = offer.find(false).isPresent() ? List.of() : offer.problems();
    } else if (versionNumber(call) == Lookup.LATEST) {
      problems = offer.problemsWith(live.newestFirst(subject).limit(1));
    } else {
      problems = offer.problemsWith(Stream.of(live.version(subject, versionNumber(call))));
    }
    ObjectNode json = Json.object().put("is_compatible", problems.isEmpty());
    return call.flag("verbose") ? json.putPOJO("messages", problems) : json;
  }

  Object deleteSubject(Call call) {
    List<Integer> versions =
        store.change(
            state -> deletion(call, state).subject(subject(call, state, Operation.DELETE)));
    call.caller().changed(deleted(call) + "subject '" + call.subject() + "'");
    return versions;
  }

  Object deleteVersion(Call call) {
    int version =
        store.change(
            state ->
                deletion(call, state)
                    .version(subject(call, state, Operation.DELETE), versionNumber(call)));
    call.caller().changed(deleted(call) + new VersionKey(call.subject(), version));
    return version;
  }

  private record Registered(
      SchemaVersion version, boolean isNew, List<String> warnings, RegistryState state) {}

  private Change<Registered> register(Call call, RegistryState state) {
    Registration offer = offer(call, state, subject(call, state, Operation.WRITE));
    Change<SchemaVersion> change = offer.register(System.currentTimeMillis());
    if (change.events().isEmpty()) {
      return Change.none(new Registered(change.answer(), false, List.of(), state));
    }
    if (offer.newerSyntax() instanceof String syntax) {
      Verdict verdict =
          Features.check(
              store.broker().image(), Features.SCHEMA_SYNTAX_LEVEL, "a schema with " + syntax);
      if (verdict.refused()) {
        throw new InvalidSchemaException(String.valueOf(verdict.message()));
      }
    }
    return new Change<>(
        change.events(), new Registered(change.answer(), true, offer.warnings(), state));
  }

  /// Finds a version of a subject, which must exist. A name without a context that the default
  /// context lacks is tried in the others.
  private static Optional<SchemaVersion> search(
      Call call, Lookup lookup, Subject subject, Function<Subject, Optional<SchemaVersion>> find) {
    boolean exact = call.namesContext() || !subject.equals(call.subject());
    List<Subject> others = exact ? List.of() : lookup.inOtherContexts(subject);
    if (others.isEmpty()) {
      lookup.version(subject, Lookup.LATEST);
      return find.apply(subject);
    }
    return others.stream()
        .filter(call.caller()::mayDescribe)
        .flatMap(each -> find.apply(each).stream())
        .filter(each -> lookup.resolvesTo(subject, each))
        .findFirst();
  }

  /// Whether the request's references exist for a schema in a context, and the caller may read
  /// them.
  private static boolean hasReferences(Call call, RegistryState state, String context) {
    return SchemaContent.read(call.body(), context).references().stream()
        .map(VersionKey::of)
        .allMatch(
            key ->
                call.caller().mayRead(key, state)
                    && new Lookup(state, true).find(key.subject(), key.version()).isPresent());
  }

  /// Errors can quote a referenced schema, so the caller must be allowed to read it.
  private Registration offer(Call call, RegistryState state, Subject subject) {
    for (SchemaReference each : SchemaContent.read(call.body(), subject.context()).references()) {
      call.caller().requireRead(VersionKey.of(each), state);
    }
    return new Registration(state, schemas.schemas(), subject, call.body(), call.flag("normalize"));
  }

  private static Subject subject(Call call, RegistryState state, Operation operation) {
    Subject subject = new Settings(state).resolveAlias(call.subject());
    call.caller().require(operation, subject);
    return subject;
  }

  private static int versionNumber(Call call) {
    return Lookup.parseVersion(call.variables().get(1));
  }

  private static Deletion deletion(Call call, RegistryState state) {
    return new Deletion(state, call.flag("permanent"));
  }

  private static String deleted(Call call) {
    return call.flag("permanent") ? "permanently deleted " : "soft-deleted ";
  }
}
