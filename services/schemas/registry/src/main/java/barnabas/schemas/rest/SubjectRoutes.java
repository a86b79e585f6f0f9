package barnabas.schemas.rest;

import barnabas.metadata.acl.Operation;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The routes below `/subjects` and `/compatibility`.
record SubjectRoutes(SchemaStore store, SchemaRoutes schemas) {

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
    return call.page(
        new Lookup(state, deletedOnly || call.flag("deleted"))
            .versions(subject(call, state, Operation.DESCRIBE)).stream()
                .filter(each -> !deletedOnly || each.deleted())
                .map(SchemaVersion::version));
  }

  ObjectNode version(Call call) {
    RegistryState state = store.latest();
    Subject subject = new Settings(state).resolveAlias(call.subject());
    int number = versionNumber(call);
    call.caller().requireRead(new VersionKey(subject, number), state);
    return schemas.format(
        call, new Lookup(state, call.flag("deleted")).version(subject, number), state);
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
            .filter(each -> !each.deleted())
            .map(SchemaVersion::id)
            .distinct()
            .sorted());
  }

  /// The newest version that has the metadata properties in the parameters `key` and `value`.
  Object byMetadata(Call call) {
    RegistryState state = store.latest();
    List<String> keys = call.query().getValuesOrEmpty("key");
    List<String> values = call.query().getValuesOrEmpty("value");
    if (keys.size() != values.size()) {
      throw RegistryError.BAD_REQUEST.refusal("Each parameter key needs a parameter value.");
    }
    Lookup lookup = new Lookup(state, call.flag("deleted"));
    return lookup.versions(subject(call, state, Operation.DESCRIBE)).reversed().stream()
        .filter(
            each ->
                IntStream.range(0, keys.size())
                    .allMatch(
                        i -> Contracts.property(each.content(), keys.get(i)).equals(values.get(i))))
        .findFirst()
        .map(each -> schemas.format(call, each, state))
        .orElseThrow(() -> RegistryError.SCHEMA_NOT_FOUND.refusal("Schema not found"));
  }

  Object lookUp(Call call) {
    RegistryState state = store.latest();
    Subject subject = subject(call, state, Operation.DESCRIBE);
    boolean withDeleted = call.flag("deleted");
    new Lookup(state, withDeleted).version(subject, Lookup.LATEST);
    return offer(call, state, subject)
        .find(withDeleted)
        .map(each -> schemas.format(call, each, state))
        .orElseThrow(() -> RegistryError.SCHEMA_NOT_FOUND.refusal("Schema not found"));
  }

  /// Without a `format`, a Protobuf descriptor is answered with a descriptor: confluent-kafka for
  /// Python caches the answer under the id, and its deserializer cannot read text.
  Object register(Call call) {
    record Registered(SchemaVersion version, boolean isNew, RegistryState state) {}
    Registered result =
        store.change(
            state -> {
              Change<SchemaVersion> change =
                  offer(call, state, subject(call, state, Operation.WRITE))
                      .register(System.currentTimeMillis());
              boolean isNew = !change.events().isEmpty();
              return new Change<>(change.events(), new Registered(change.answer(), isNew, state));
            });
    if (result.isNew) {
      call.caller()
          .changed("registered " + result.version.key() + " with id " + result.version.id());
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
