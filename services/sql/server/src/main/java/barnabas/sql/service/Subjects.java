package barnabas.sql.service;

import static barnabas.schemas.client.RegistryEndpoint.escape;
import static java.util.Objects.requireNonNull;

import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.client.RegistryException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.SubjectNames;
import barnabas.sql.expression.Source;
import barnabas.sql.format.Conversion;
import barnabas.sql.format.Format;
import barnabas.sql.format.Oneofs;
import barnabas.sql.format.Registry;
import barnabas.sql.format.SchemaCodec;
import barnabas.sql.plan.RegisteredColumns;
import barnabas.sql.service.Caller.Permission;
import barnabas.sql.type.Field;
import barnabas.sql.type.SqlRefusal;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads, registers and deletes the subjects of streams and tables. The registry sees only the SQL
/// server's own user, so the caller's permissions are checked here, by the registry's rules.
record Subjects(Registry registry, Caller caller) implements RegisteredColumns {
  private static final String AVRO_NAMESPACE = "io.confluent.ksql.avro_schemas.";
  private static final String UNNAMED_MESSAGE = "ConnectDefault1";

  /// The statement that needs a schema, which decides what is registered.
  enum Use {
    /// CREATE with columns: their schema, if there is no subject yet and the caller may write.
    DECLARATION,
    /// INSERT: the columns' schema, unless the subject's latest version can hold them.
    INSERT,
    /// CREATE with a query: the columns' schema, unless the latest version is equivalent to it, or
    /// is incompatible with it and can hold the columns.
    RESULT
  }

  @Override
  public List<Field> of(String topic, boolean key, Format format) {
    caller.require(Permission.READ, topic);
    String subject = subject(topic, key);
    require(Permission.DESCRIBE, subject);
    Integer id = format.schemaId();
    if (id != null) {
      return SchemaCodec.columns(readable(id, subject), format, key);
    }
    RegistryClient.Version latest = latest(subject);
    if (latest == null && !key) {
      throw SqlRefusal.invalid(
          "The schema registry has no subject '%s' to take the columns from. Declare them, or register a schema first."
              .formatted(subject));
    }
    return latest == null ? List.of() : SchemaCodec.columns(latest.schema(), format, key);
  }

  /// The latest schema of a topic's values. Empty if the caller can't get one, since the topic can
  /// still be read as bytes.
  Optional<ParsedSchema> valueSchema(String topic) {
    try {
      String subject = subject(topic, false);
      require(Permission.DESCRIBE, subject);
      return Optional.ofNullable(latest(subject)).map(RegistryClient.Version::schema);
    } catch (SqlRefusal _) {
      return Optional.empty();
    }
  }

  /// Checks that the columns can be written, and changes nothing yet.
  ///
  /// @return registers the schemas, and gives the source with the ids to write with
  Supplier<Source> plan(Source source, Use use) {
    if (use != Use.DECLARATION) {
      source.requireWritableFormats();
    } else if (source.keyFormat().isDebezium() || source.valueFormat().isDebezium()) {
      return () -> source;
    }
    Supplier<Format> key = plan(source, true, use);
    Supplier<Format> value = plan(source, false, use);
    return () -> source.withFormats(key.get(), value.get());
  }

  /// As [#plan], for the result of a CREATE with a query.
  ///
  /// @param first the query's first source, as its own query writes it if it has one
  /// @param replaced its keys' schema stays, since the id is a part of each key
  Supplier<Source> planResult(Source sink, Source first, Catalog.@Nullable QueryEntry replaced) {
    Format key =
        replaced == null ? withMessageName(sink, first, true) : replaced.sink().keyFormat();
    return plan(sink.withFormats(key, withMessageName(sink, first, false)), Use.RESULT);
  }

  /// Checks the columns that a statement adds against the oneofs of the registered schemas.
  void requireOneofsDeclared(Source source, @Nullable Source before) {
    for (boolean key : List.of(true, false)) {
      Format format = key ? source.keyFormat() : source.valueFormat();
      Source.Place place = key ? Source.Place.KEY : Source.Place.VALUE;
      List<Field> added = new ArrayList<>(source.fields(place));
      added.removeAll(before == null ? List.of() : before.fields(place));
      if (format.isProtobuf()
          && format.usesRegistry()
          && !added.isEmpty()
          && registered(source.topic(), key, format) instanceof ParsedSchema schema) {
        Oneofs.requireDeclared(added, schema, format);
      }
    }
  }

  /// Deletes the subjects of a topic softly, so that copies of its records stay readable.
  ///
  /// @return warnings
  List<String> delete(Source source) {
    List<String> warnings = new ArrayList<>();
    for (boolean key : List.of(true, false)) {
      if ((key ? source.keyFormat() : source.valueFormat()).usesRegistry()) {
        String subject = subject(source.topic(), key);
        try {
          require(Permission.DELETE, subject);
          if (registry.call(client -> exists(client, subject))) {
            caller.audited(
                "delete subject " + subject,
                () -> registry.call(it -> it.endpoint().send("DELETE", path(subject), null)));
          }
        } catch (SqlRefusal e) {
          warnings.add("The subject '" + subject + "' was not deleted. " + e.getMessage());
        }
      }
    }
    return warnings;
  }

  /// Whether a subject that is not deleted has a schema. Without a subject, only those count that
  /// the caller may describe.
  ///
  /// @param id null for any schema of the subject
  boolean has(@Nullable String subject, @Nullable Integer id) {
    if (subject == null) {
      return registry
          .call(client -> found(client, "/schemas/ids/" + id + "/subjects"))
          .valueStream()
          .anyMatch(it -> caller.may(Permission.DESCRIBE, topicOf(it.asText())));
    }
    require(Permission.DESCRIBE, subject);
    return registry.call(
        client ->
            found(client, path(subject) + "/versions")
                .valueStream()
                .anyMatch(
                    version ->
                        id == null
                            || id
                                == found(client, path(subject) + "/versions/" + version.asInt())
                                    .path("id")
                                    .asInt(-1)));
  }

  /// The schema that an id names.
  ///
  /// @throws SqlRefusal INVALID alike if there is none, and if the caller may not read it
  ParsedSchema readable(SchemaId id, String subject) {
    return registry.call(
        client -> {
          if (subjectsOf(client, id, subject)
              .noneMatch(it -> caller.may(Permission.DESCRIBE, topicOf(it)))) {
            throw SqlRefusal.invalid(
                "The registry has no schema with the %s that %s may read."
                    .formatted(id, caller.principal()));
          }
          return client.schema(id, subject);
        });
  }

  private ParsedSchema readable(int id, String subject) {
    return readable(new SchemaId.Numeric(id), subject);
  }

  /// Null also if it can't be read now, since declared columns need no schema.
  private @Nullable ParsedSchema registered(String topic, boolean key, Format format) {
    try {
      String subject = subject(topic, key);
      require(Permission.DESCRIBE, subject);
      Integer id = format.schemaId();
      if (id != null) {
        return readable(id, subject);
      }
      return latest(subject) instanceof RegistryClient.Version latest ? latest.schema() : null;
    } catch (SqlRefusal _) {
      return null;
    }
  }

  private Supplier<Format> plan(Source source, boolean key, Use use) {
    Format format = key ? source.keyFormat() : source.valueFormat();
    List<Field> columns = source.fields(key ? Source.Place.KEY : Source.Place.VALUE);
    if (!format.hasSchema() || (key && columns.isEmpty())) {
      return () -> format;
    }
    String subject = subject(source.topic(), key);
    var codec =
        new SchemaCodec(
            format, columns, subject, () -> registry, Conversion.ROUNDED, source.language());
    if (!format.usesRegistry()) {
      var _ = codec.generate(null);
      return () -> format;
    } else if (use == Use.DECLARATION && !registersAtDeclaration(source, subject)) {
      return () -> format;
    }
    SourceTopics.requireWritable(caller, Permission.WRITE, source.topic());
    require(Permission.WRITE, subject);
    Integer id = format.schemaId();
    if (id != null) {
      codec.requireFits(readable(id, subject));
      return () -> format.withSchemaId(register(subject, requestOf(id, subject), ""));
    }
    RegistryClient.Version latest = use == Use.DECLARATION ? null : latest(subject);
    String misfit = latest == null ? "" : misfit(codec, latest.schema());
    boolean fits = latest != null && misfit.isEmpty();
    Supplier<Format> withLatest = () -> format.withSchemaId(requireNonNull(latest).id());
    if (fits && use == Use.INSERT) {
      return withLatest;
    }
    ParsedSchema schema =
        codec.generate(key ? keyName(source) : AVRO_NAMESPACE + "KsqlDataSourceSchema");
    ObjectNode request = RegistryClient.request(schema.type(), schema.canonicalText(), List.of());
    if (latest != null
        && fits
        && hasOptionsOf(format, latest.schema())
        && (codec.isEquivalent(schema, latest.schema()) || !isCompatible(subject, request))) {
      return withLatest;
    }
    return () -> format.withSchemaId(register(subject, request, misfit));
  }

  /// Empty if the columns can be written with the subject's latest version.
  private static String misfit(SchemaCodec codec, ParsedSchema latest) {
    try {
      codec.requireFits(latest);
      return "";
    } catch (SqlRefusal e) {
      return " Its latest version can't hold the columns. " + e.getMessage();
    }
  }

  /// False if the statement asks for a record name, or a form of NULL, that the schema may lack.
  private static boolean hasOptionsOf(Format format, ParsedSchema schema) {
    return format.nullables() == null
        && (format.fullName() == null
            || format.isProtobuf()
            || format.fullName().equals(schema.codec(null).recordName()));
  }

  private boolean isCompatible(String subject, ObjectNode request) {
    return registry
        .call(
            client ->
                client
                    .endpoint()
                    .send("POST", "/compatibility" + path(subject) + "/versions", request))
        .path("is_compatible")
        .asBoolean();
  }

  /// Names a result's Protobuf message as that of its source, unless its subject has other
  /// messages.
  private Format withMessageName(Source sink, Source first, boolean key) {
    Format own = key ? sink.keyFormat() : sink.valueFormat();
    Format from = key ? first.keyFormat() : first.valueFormat();
    if (!own.name().equals("PROTOBUF") || own.fullName() != null || own.schemaId() != null) {
      return own;
    }
    String name = from.isProtobuf() ? from.fullName() : null;
    if (name == null && from.isProtobuf() && from.schemaId() != null) {
      name = messageName(registered(first.topic(), key, from), null);
    }
    if (registered(sink.topic(), key, own) instanceof ParsedSchema latest
        && (name == null || messageName(latest, name) == null)) {
      name = messageName(latest, null);
    }
    return own.withFullName(UNNAMED_MESSAGE.equals(name) ? null : name);
  }

  /// The full name of a Protobuf message, by default of the first; null if there is no such
  /// message.
  private static @Nullable String messageName(
      @Nullable ParsedSchema schema, @Nullable String name) {
    try {
      return schema == null || schema.type() != SchemaType.PROTOBUF
          ? null
          : schema.codec(name).recordName();
    } catch (InvalidSchemaException _) {
      return null;
    }
  }

  private boolean registersAtDeclaration(Source source, String subject) {
    return !source.readOnly()
        && caller.may(Permission.WRITE, source.topic())
        && !registry.call(client -> exists(client, subject));
  }

  private int register(String subject, ObjectNode request, String hint) {
    var id = new AtomicInteger();
    try {
      caller.audited(
          "register a schema in subject " + subject,
          () -> id.set(registry.call(client -> client.register(subject, request, false))));
    } catch (SqlRefusal e) {
      throw new SqlRefusal(
          e.kind(),
          "No schema was registered in '%s'.%s %s".formatted(subject, hint, e.getMessage()));
    }
    return id.get();
  }

  /// The request that registers an existing schema in another subject, under the same id.
  private ObjectNode requestOf(int id, String subject) {
    JsonNode found =
        registry.call(
            client -> client.endpoint().get("/schemas/ids/" + id + "?subject=" + escape(subject)));
    return ((ObjectNode) found).retain("schemaType", "schema", "references", "metadata", "ruleSet");
  }

  private RegistryClient.@Nullable Version latest(String subject) {
    return registry.<RegistryClient.@Nullable Version>call(
        client -> client.version(subject, "latest"));
  }

  /// A subject may be an alias of another, which is then the one that the registry uses.
  private void require(Permission right, String subject) {
    caller.require(right, topicOf(subject));
    String alias =
        registry
            .call(client -> found(client, "/config/" + escape(subject)))
            .path("alias")
            .asText("");
    if (!alias.isEmpty()) {
      caller.require(right, topicOf(alias));
    }
  }

  /// The topic whose permissions apply to a subject, in any context.
  private static String topicOf(String subject) {
    return SubjectNames.aclTopic(subject.replaceFirst("^:\\.[^:]*:", ""));
  }

  private static Stream<String> subjectsOf(RegistryClient client, SchemaId id, String subject) {
    return switch (id) {
      case SchemaId.Numeric(int number) ->
          found(
                  client,
                  "/schemas/ids/%d/subjects?deleted=true&subject=%s"
                      .formatted(number, escape(subject)))
              .valueStream()
              .map(JsonNode::asText);
      case SchemaId.Guid guid ->
          found(client, "/schemas/guids/" + guid.guid() + "/ids")
              .valueStream()
              .flatMap(
                  it ->
                      subjectsOf(
                          client,
                          new SchemaId.Numeric(it.path("id").asInt()),
                          ":" + it.path("context").asText(".") + ":"));
    };
  }

  private static boolean exists(RegistryClient client, String subject) {
    return !found(client, path(subject) + "/versions").isEmpty();
  }

  /// A missing node if the registry does not know what the path names.
  private static JsonNode found(RegistryClient client, String path) {
    try {
      return client.endpoint().get(path);
    } catch (RegistryException e) {
      if (e.errorCode() / 100 == 404) {
        return MissingNode.getInstance();
      }
      throw e;
    }
  }

  private static String path(String subject) {
    return "/subjects/" + escape(subject);
  }

  /// Another name could select a context, to which the topic's permissions don't apply.
  private static String subject(String topic, boolean key) {
    if (!topic.matches("[\\w.-]{1,249}")) {
      throw SqlRefusal.invalid("'" + topic + "' is not a valid name of a topic.");
    }
    return Registry.subject(topic, key);
  }

  /// As in ksqlDB: `PAGE_VIEWS` has the key `PageViewsKey`.
  private static String keyName(Source source) {
    var name = new StringBuilder();
    for (String word : source.name().toLowerCase(Locale.ROOT).split("[^a-z0-9]+", -1)) {
      if (!word.isEmpty()) {
        name.append(Character.toUpperCase(word.charAt(0))).append(word.substring(1));
      }
    }
    return AVRO_NAMESPACE + name.toString().replaceFirst("^(?=\\d)", "_") + "Key";
  }
}
