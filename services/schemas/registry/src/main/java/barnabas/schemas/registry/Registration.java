package barnabas.schemas.registry;

import barnabas.schemas.format.CompatibilityLevel;
import barnabas.schemas.format.CompatibilityPolicy;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.JsonText;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaReference;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.protobuf.ProtobufSchema;
import barnabas.schemas.registry.ParsedSchemas.Forms;
import barnabas.schemas.store.Change;
import barnabas.schemas.store.Event;
import barnabas.schemas.store.Mode;
import barnabas.schemas.store.RegistryError;
import barnabas.schemas.store.RegistryState;
import barnabas.schemas.store.SchemaContent;
import barnabas.schemas.store.SchemaVersion;
import barnabas.schemas.store.Subject;
import barnabas.schemas.store.VersionKey;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A schema that is offered to a subject, on one state: finds it among the subject's versions,
/// checks its compatibility, or registers it. Each method may throw [InvalidSchemaException].
public final class Registration {
  private static final int PROBLEMS_MAX = 20;

  /// A tag in the text of an Avro or JSON schema, or in an option of Protobuf.
  private static final Pattern INLINE_TAG = Pattern.compile("\"confluent:tags\"|\\btags: ?[\\[\"]");

  private final RegistryState state;
  private final ParsedSchemas schemas;
  private final Subject subject;
  private final JsonNode request;
  private final Settings settings;
  private final JsonNode config;
  private final Lookup live;
  private final ParsedSchema parsed;
  private final SchemaContent content;
  private final Optional<String> nameConflict;
  private final boolean normalize;

  /// @param request the body, with "schema" and optionally "schemaType", "references", "metadata",
  ///   "ruleSet", "id" and "version"
  public Registration(
      RegistryState state,
      ParsedSchemas schemas,
      Subject subject,
      JsonNode request,
      boolean normalize) {
    this.state = state;
    this.schemas = schemas;
    this.subject = subject;
    this.request = request;
    this.settings = new Settings(state);
    this.config = settings.effectiveConfig(subject);
    this.live = new Lookup(state, false);
    this.normalize = normalize || config.path("normalize").asBoolean();
    SchemaContent given = withSchema(SchemaContent.read(request, subject.context()));
    ParsedSchema asGiven = ParsedSchemas.parse(given, state);
    this.nameConflict = schemas.nameConflict(given, state);
    // Only a client that sends text and itself asks to normalize it writes the message indexes of
    // the normalized text.
    boolean changesIndexes = !ParsedSchemas.indexesAfterMapEntries(asGiven).isEmpty();
    boolean storesNormalized =
        changesIndexes ? normalize && !ProtobufSchema.isDescriptor(given.text()) : this.normalize;
    SchemaContent formatted = ParsedSchemas.formatted(given, asGiven, storesNormalized);
    // In a conflict, the order of the references decides what the schema means.
    this.content =
        nameConflict.isEmpty()
            ? formatted
            : formatted.withSchema(formatted.text(), given.references());
    this.parsed =
        changesIndexes && storesNormalized ? ParsedSchemas.parse(content, state) : asGiven;
  }

  /// The newest version of the subject that has this schema; if possible, with exactly these
  /// metadata and rules.
  public Optional<SchemaVersion> find(boolean withDeleted) {
    return findAmong(new Lookup(state, withDeleted).newestFirst(subject).toList());
  }

  /// See [ParsedSchema#newerSyntax].
  public @Nullable String newerSyntax() {
    return parsed.newerSyntax();
  }

  /// The faults of a new version for which it is not refused.
  public List<String> warnings() {
    return checks().warnings();
  }

  /// Why the schema could not be registered, by the subject's compatibility level.
  public List<String> problems() {
    String group = config.path("compatibilityGroup").asText("");
    String own = Contracts.property(completed(), group);
    Stream<SchemaVersion> earlier =
        live.newestFirst(subject)
            .filter(
                each -> group.isEmpty() || Contracts.property(each.content(), group).equals(own));
    return problemsWith(settings.level(subject).transitive ? earlier : earlier.limit(1));
  }

  /// The conflicts with some versions, in the directions of the subject's compatibility level.
  public List<String> problemsWith(Stream<SchemaVersion> versions) {
    boolean isNew = find(false).isEmpty();
    if (nameConflict.isPresent() && isNew) {
      throw new InvalidSchemaException(nameConflict.get());
    }
    CompatibilityLevel level = settings.level(subject);
    VersionChecks checks = checks();
    if (isNew) {
      checks.requireValid();
    }
    Stream<String> conflicts =
        level == CompatibilityLevel.NONE
            ? Stream.of()
            : versions.flatMap(each -> conflicts(each, level));
    return Stream.concat(checks.reservedFields(), conflicts).limit(PROBLEMS_MAX).toList();
  }

  /// Answers with the new version, or with the one that has this schema already.
  public Change<SchemaVersion> register(long nowMs) {
    int id = JsonText.intField(request, "id", -1);
    int version = JsonText.intField(request, "version", 0);
    Mode mode = settings.effectiveMode(subject);
    if (mode == Mode.IMPORT && id >= 0) {
      return imported(id, version, nowMs);
    }
    refuseTagChanges();
    Optional<SchemaVersion> known =
        findAmong(
            live.newestFirst(subject)
                .filter(each -> id <= 0 || each.id() == id)
                .filter(each -> version <= 0 || each.version() == version)
                .toList());
    if (known.isPresent()) {
      return Change.none(known.get());
    }
    settings.requireWritable(subject);
    if (mode == Mode.IMPORT || id > 0) {
      throw RegistryError.OPERATION_NOT_PERMITTED.refusal(
          mode == Mode.IMPORT
              ? "Subject %s is in import mode, so a registration needs an id"
              : "Subject %s is not in import mode, so a registration cannot choose its id",
          subject);
    }
    if (version > 0 && version != nextVersion()) {
      throw new InvalidSchemaException("the subject's next version is " + nextVersion());
    }
    requireLiveReferences();
    refuseTagPropagation();
    List<String> problems = problems();
    if (!problems.isEmpty()) {
      throw RegistryError.INCOMPATIBLE_SCHEMA.refusal(
          "Schema being registered is incompatible with an earlier schema for subject \"%s\""
              + " (compatibility %s): %s",
          subject, settings.level(subject), String.join(" ", problems));
    }
    return added(newVersion(version > 0 && find(false).isPresent(), nowMs));
  }

  private Optional<SchemaVersion> findAmong(List<SchemaVersion> versions) {
    Forms own = ParsedSchemas.formsOf(content, parsed);
    return closest(versions, own, each -> schemas.formsOf(each, state))
        .or(() -> closest(versions, own, each -> schemas.inlinedFormsOf(each, state)));
  }

  private Optional<SchemaVersion> closest(
      List<SchemaVersion> versions, Forms own, Function<SchemaVersion, Forms> forms) {
    // Some clients send a Protobuf descriptor, which has lost the order of the file.
    boolean loosely = normalize || content.type() == SchemaType.PROTOBUF;
    List<SchemaVersion> similar =
        versions.stream()
            .filter(each -> forms.apply(each).indexed().equals(own.indexed()))
            .filter(each -> Contracts.matches(content, each.content(), config))
            .sorted(Comparator.comparing(each -> Contracts.distance(content, each.content())))
            .toList();
    return similar.stream()
        .filter(each -> forms.apply(each).canonical().equals(own.canonical()))
        .findFirst()
        .or(() -> loosely ? similar.stream().findFirst() : Optional.empty());
  }

  /// Rules select the fields to encrypt by their tags, so a request for tags must not be ignored.
  private void refuseTagChanges() {
    for (String field : List.of("schemaTagsToAdd", "schemaTagsToRemove")) {
      if (!request.path(field).isEmpty()) {
        throw unsupportedTags(field);
      }
    }
  }

  private void refuseTagPropagation() {
    if (request.path("propagateSchemaTags").asBoolean()
        && latest().filter(each -> INLINE_TAG.matcher(each.text()).find()).isPresent()) {
      throw unsupportedTags("propagateSchemaTags");
    }
  }

  private static InvalidSchemaException unsupportedTags(String field) {
    return new InvalidSchemaException(
        field + " is not supported; write the tags into the schema, or into metadata.tags");
  }

  /// A schema has one id in a context, whatever its subjects. An imported one may have empty
  /// members in its contract.
  ///
  /// @param repeated whether an earlier version of the subject has this schema
  private SchemaVersion newVersion(boolean repeated, long nowMs) {
    SchemaContent whole = numbered(completed(), repeated);
    SchemaContent pruned = Contracts.pruned(whole);
    var key = new VersionKey(subject, nextVersion());
    return withContent(whole)
        .or(() -> withContent(pruned))
        .map(same -> SchemaVersion.of(key, same.id(), same.guid(), same.content(), nowMs))
        .orElseGet(() -> SchemaVersion.of(key, nextId(), null, pruned, nowMs));
  }

  /// A version does not inherit the number of the one before it.
  private SchemaContent numbered(SchemaContent whole, boolean repeated) {
    boolean inherited =
        Contracts.property(content, Contracts.VERSION).isEmpty()
            && !Contracts.property(whole, Contracts.VERSION).isEmpty();
    return repeated || inherited
        ? Contracts.withVersion(whole, Integer.toString(nextVersion()))
        : whole;
  }

  private Optional<SchemaVersion> withContent(SchemaContent wanted) {
    return state
        .versions()
        .withHash(subject.context(), wanted.fingerprint())
        .filter(each -> each.content().equals(wanted))
        .findFirst();
  }

  private Change<SchemaVersion> imported(int id, int version, long nowMs) {
    Optional<SchemaVersion> withId = state.versions().withId(subject.context(), id).findFirst();
    if (withId.isPresent() && !isSame(withId.get())) {
      throw RegistryError.OPERATION_NOT_PERMITTED.refusal(
          "Overwrite new schema with id %d is not permitted.", id);
    }
    Optional<SchemaVersion> known =
        version > 0
            ? new Lookup(state, true).find(subject, version)
            : state.versions().withId(id, subject).filter(live::counts).findFirst();
    if (known.isPresent() && known.get().id() != id) {
      throw RegistryError.OPERATION_NOT_PERMITTED.refusal(
          "Overwrite of %s, which has the id %d, is not permitted. Records may name that id;"
              + " if none does, delete the version permanently first.",
          known.get().key(), known.get().id());
    }
    if (known.isPresent() && !known.get().deleted()) {
      return Change.none(known.get());
    }
    var key = new VersionKey(subject, version > 0 ? version : nextVersion());
    UUID guid = withId.map(SchemaVersion::guid).orElseGet(this::importedGuid);
    long timestampMs = Math.max(0, request.path("ts").asLong(nowMs));
    return added(SchemaVersion.of(key, id, guid, content, timestampMs));
  }

  /// Records with the other registry's GUID in their header stay readable.
  private UUID importedGuid() {
    if (!request.hasNonNull("guid")) {
      return content.fingerprint();
    }
    try {
      return UUID.fromString(request.path("guid").asText());
    } catch (IllegalArgumentException e) {
      throw new InvalidSchemaException("the field 'guid' is not a UUID", e);
    }
  }

  private Change<SchemaVersion> added(SchemaVersion version) {
    List<Event> events = new ArrayList<>();
    if (!state.contexts().contains(subject.context())) {
      events.add(new Event.ContextSet(subject.context(), true));
    }
    events.add(new Event.VersionSet(version));
    return new Change<>(events, version);
  }

  private boolean isSame(SchemaVersion version) {
    UUID own = ParsedSchemas.formsOf(content, parsed).indexed();
    return schemas.formsOf(version, state).indexed().equals(own)
        && Contracts.matches(content, version.content(), config);
  }

  private Stream<String> conflicts(SchemaVersion version, CompatibilityLevel level) {
    if (version.content().type() != content.type()) {
      return Stream.of(
          "The new schema is %s, but %s is %s (rule SCHEMA_TYPE_CHANGED)."
              .formatted(content.type(), version.key(), version.content().type()));
    }
    ParsedSchema old;
    try {
      old = schemas.of(version, state);
    } catch (InvalidSchemaException e) {
      return Stream.of(
          "The stored %s cannot be parsed: %s.".formatted(version.key(), e.getMessage()));
    }
    return level.conflicts(parsed, old, version.version(), CompatibilityPolicy.of(config)).stream();
  }

  /// Fills in references to latest versions. A request with only metadata or rules means the
  /// subject's latest schema.
  private SchemaContent withSchema(SchemaContent given) {
    if (given.text().isBlank()) {
      SchemaContent latest = latest().filter(_ -> !given.others().isEmpty()).orElse(null);
      if (latest == null) {
        throw new InvalidSchemaException("the request has no schema");
      }
      return latest.withOthers(given.others());
    }
    return given.withSchema(given.text(), given.references().stream().map(this::pinned).toList());
  }

  private SchemaReference pinned(SchemaReference reference) {
    return live.find(Subject.parse(reference.subject()), reference.version())
        .map(target -> new SchemaReference(reference.name(), reference.subject(), target.version()))
        .orElse(reference);
  }

  private void requireLiveReferences() {
    for (SchemaReference each : content.references()) {
      VersionKey key = VersionKey.of(each);
      if (live.find(key.subject(), key.version()).isEmpty()) {
        throw new InvalidSchemaException(
            "the reference '" + each.name() + "' names " + key + ", which is deleted");
      }
    }
  }

  private VersionChecks checks() {
    return new VersionChecks(completed(), parsed, config);
  }

  private SchemaContent completed() {
    return Contracts.completed(content, latest().orElse(null), config);
  }

  private Optional<SchemaContent> latest() {
    return live.find(subject, Lookup.LATEST).map(SchemaVersion::content);
  }

  private int nextVersion() {
    return successor(
        new Lookup(state, true).find(subject, Lookup.LATEST).map(SchemaVersion::version).orElse(0));
  }

  private int nextId() {
    return successor(state.lastId(subject.context()));
  }

  private static int successor(int number) {
    if (number == Integer.MAX_VALUE) {
      throw RegistryError.OPERATION_NOT_PERMITTED.refusal(
          "An import has used the highest id or version.");
    }
    return number + 1;
  }
}
