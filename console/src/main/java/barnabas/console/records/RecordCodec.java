package barnabas.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import barnabas.admin.records.BinaryFormat;
import barnabas.admin.records.SchemaDecoder;
import barnabas.admin.records.SchemaFraming;
import barnabas.admin.text.Utf8;
import barnabas.auth.Bytes;
import barnabas.console.records.Data.Encoding;
import barnabas.console.records.TopicRecord.RecordHeader;
import barnabas.console.user.ApiError;
import barnabas.host.http.HttpUser;
import barnabas.http.HttpError;
import barnabas.record.BoundedRecords;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.schemas.rest.SchemaAccess;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts the records of one topic to and from [Data], by the schemas that a user may read. Owned
/// by one request.
public final class RecordCodec {
  /// The highest first byte of data that begins with a schema's id.
  static final int MAGIC_MAX = 1;

  /// Binary data can look like any id, and an unknown one costs a read of the registry's topic.
  private static final int FAILED_LOOKUPS_MAX = 20;

  private static final int FORMATTED_BYTES_MAX = 1_000;
  private static final int TOPICS_MAX = 16;

  private final SchemaAccess registry;
  private final HttpUser caller;
  private final String topic;
  private final RecordMemory memory;
  private @Nullable BinaryFormat keyFormat;
  private @Nullable BinaryFormat valueFormat;
  private final Map<SchemaId, String> lookupProblems = new HashMap<>();

  /// Only the registry's bounded cache keeps them on the heap.
  private final Map<SchemaId, WeakReference<ParsedSchema>> schemas = new HashMap<>();

  private final Map<SchemaId, List<String>> subjects = new HashMap<>();

  private record Lookup(@Nullable ParsedSchema schema, @Nullable String problem) {}

  public RecordCodec(SchemaAccess registry, HttpUser caller, String topic, RecordMemory memory) {
    this.memory = memory;
    this.registry = registry;
    this.caller = caller;
    this.topic = topic;
  }

  /// Also shows data in the query's formats.
  public RecordCodec(
      SchemaAccess registry,
      HttpUser caller,
      String topic,
      RecordMemory memory,
      RecordQuery query) {
    this(registry, caller, topic, memory);
    keyFormat = query.keyFormat();
    valueFormat = query.valueFormat();
  }

  /// A decoder for the records of any topics. Owned by one request.
  public static SchemaDecoder decoder(SchemaAccess registry, HttpUser caller, RecordMemory memory) {
    Map<String, RecordCodec> codecs = new HashMap<>();
    return (topic, record, key) -> {
      if (!mayNameSchema(record, key)) {
        return null;
      }
      if (codecs.size() > TOPICS_MAX) {
        codecs.clear();
      }
      Data data =
          codecs
              .computeIfAbsent(topic, _ -> new RecordCodec(registry, caller, topic, memory))
              .decode(record, key);
      return data != null && data.encoding() == Encoding.SCHEMA ? data.text() : null;
    };
  }

  /// @param lengthMax of each text
  TopicRecord show(int partition, Record record, int lengthMax) {
    String skipped = BoundedRecords.skipReason(record.headers());
    List<RecordHeader> headers =
        skipped != null
            ? List.of()
            : record.headers().stream()
                .map(
                    each -> new RecordHeader(each.key(), cut(plain(each.value(), null), lengthMax)))
                .toList();
    return new TopicRecord(
        partition,
        record.offset(),
        record.timestampMs(),
        cut(decode(record, true), lengthMax),
        lengthMax == Integer.MAX_VALUE ? wholeValue(record) : cut(decode(record, false), lengthMax),
        headers,
        skipped);
  }

  private @Nullable Data wholeValue(Record record) {
    Data value = decode(record, false);
    return value != null
            && value.encoding() == Encoding.SCHEMA
            && record.value() instanceof ByteBuffer bytes
        ? value.withStored(base64(bytes))
        : value;
  }

  /// About the heap that it takes when it is shown. A few bytes can decode to a long text.
  long shownBytes(Record record) {
    long bytes = Record.HEAP_OVERHEAD_BYTES + record.payloadBytes();
    for (Header header : record.headers()) {
      bytes +=
          Record.HEAP_OVERHEAD_BYTES
              + header.key().length()
              + (header.value() == null ? 0 : header.value().remaining());
    }
    return bytes + decodedLength(record, true) + decodedLength(record, false);
  }

  private int decodedLength(Record record, boolean key) {
    if (formatted(record, key) instanceof String shown) {
      return shown.length();
    }
    return mayNameSchema(record, key) && decode(record, key) instanceof Data data
        ? data.text().length()
        : 0;
  }

  /// Whether a key or value may be encoded by a schema. It is quick, and rarely true otherwise.
  static boolean mayNameSchema(Record record, boolean key) {
    ByteBuffer bytes = key ? record.key() : record.value();
    return bytes != null
        && ((bytes.hasRemaining() && Byte.toUnsignedInt(bytes.get(bytes.position())) <= MAGIC_MAX)
            || SchemaFraming.header(record, key) != null);
  }

  /// Null without a format, or if the data does not fit it.
  @Nullable String formatted(Record record, boolean key) {
    BinaryFormat format = key ? keyFormat : valueFormat;
    ByteBuffer bytes = key ? record.key() : record.value();
    return format == null || bytes == null
        ? null
        : format.text(
            bytes.slice(bytes.position(), Math.min(bytes.remaining(), FORMATTED_BYTES_MAX)));
  }

  @Nullable Data decode(Record record, boolean key) {
    if (formatted(record, key) instanceof String shown
        && plain(key ? record.key() : record.value(), null) instanceof Data data) {
      return data.withFormatted(shown);
    }
    ByteBuffer bytes = key ? record.key() : record.value();
    WireFormat wire = SchemaFraming.read(record, key);
    if (bytes == null || wire == null) {
      return plain(bytes, null);
    }
    Lookup lookup = lookUp(wire.id(), key);
    if (lookup.schema == null) {
      return plain(bytes, lookup.problem);
    }
    if (bytes.remaining() == Long.BYTES && !isOfSubject(wire.id(), key)) {
      return plain(
          bytes,
          "It is a 64-bit number, or is encoded by the schema with "
              + wire.id()
              + ", which is not of this topic.");
    }
    try {
      PayloadCodec codec = wire.codecIn(lookup.schema);
      String json = memory.convert(codec, limited -> limited.toJson(wire.payload()));
      return new Data(
          json,
          Encoding.SCHEMA,
          text(wire.id()),
          codec.recordName(),
          bytes.remaining(),
          false,
          key ? base64(bytes) : null,
          null,
          null);
    } catch (InvalidPayloadException e) {
      if (e.isTooLarge()) {
        String problem = "It is too large to decode with this broker's heap: " + e.getMessage();
        return new Data(
            base64(bytes),
            Encoding.BASE64,
            text(wire.id()),
            null,
            bytes.remaining(),
            false,
            null,
            problem,
            null);
      }
      return plain(bytes, "It does not match the schema with " + wire.id() + ": " + e.getMessage());
    }
  }

  /// @throws ApiError if the data is not valid for its encoding
  public @Nullable ByteBuffer encode(@Nullable Data data, boolean key) throws InterruptedException {
    return data != null && data.encoding() == Encoding.SCHEMA
        ? bySchema(data, key)
        : encodePlain(data);
  }

  /// For data without a schema.
  public static @Nullable ByteBuffer encodePlain(@Nullable Data data) {
    if (data == null) {
      return null;
    }
    requireWhole(data);
    try {
      return switch (requireNonNullElse(data.encoding(), Encoding.TEXT)) {
        case TEXT -> UTF_8.newEncoder().encode(CharBuffer.wrap(data.text()));
        case BASE64 ->
            ByteBuffer.wrap(Base64.getDecoder().decode(data.text().replaceAll("\\s", "")));
        case SCHEMA -> throw ApiError.invalid("A header has no schema.");
      };
    } catch (CharacterCodingException _) {
      throw ApiError.invalid("The text has an unpaired surrogate, which UTF-8 can't encode.");
    } catch (IllegalArgumentException e) {
      throw ApiError.invalid("The text is not Base64: " + e.getMessage());
    }
  }

  private ByteBuffer bySchema(Data data, boolean key) throws InterruptedException {
    requireWhole(data);
    int id = numericId(data.schemaId(), key);
    try {
      ParsedSchema schema = registry.schema(caller, new SchemaId.Numeric(id), subject(key), true);
      PayloadCodec codec =
          schema.codec(schema.type() == SchemaType.PROTOBUF ? data.message() : null);
      return ByteBuffer.wrap(
          WireFormat.write(
              id,
              codec.messageIndexes(),
              memory.convert(codec, limited -> limited.fromJson(data.text()))));
    } catch (InvalidPayloadException | InvalidSchemaException e) {
      if (e instanceof InvalidPayloadException payload && payload.isTooLarge()) {
        throw new ApiError(413, "A record is too large to encode: " + e.getMessage());
      }
      throw ApiError.invalid(
          "The %s does not match schema %d: %s"
              .formatted(key ? "key" : "value", id, e.getMessage()));
    }
  }

  private int numericId(@Nullable String given, boolean key) throws InterruptedException {
    if (given != null && given.matches("\\d{1,9}")) {
      return Integer.parseInt(given);
    }
    List<String> path =
        given == null
            ? List.of("subjects", subject(key), "versions", "latest")
            : List.of("schemas", "guids", given, "ids");
    return registry.call(caller, "GET", path, Map.of(), null).findPath("id").asInt();
  }

  private Lookup lookUp(SchemaId id, boolean key) {
    WeakReference<ParsedSchema> known = schemas.get(id);
    ParsedSchema schema = known == null ? null : known.get();
    if (schema != null || lookupProblems.containsKey(id)) {
      return new Lookup(schema, lookupProblems.get(id));
    }
    boolean latest = lookupProblems.size() < FAILED_LOOKUPS_MAX;
    try {
      schema = registry.schema(caller, id, subject(key), latest);
      schemas.put(id, new WeakReference<>(schema));
      return new Lookup(schema, null);
    } catch (HttpError | InvalidSchemaException e) {
      if (e instanceof HttpError refusal && refusal.status() >= 500) {
        throw e;
      }
      String problem = "It may be encoded by the schema with " + id + ": " + e.getMessage();
      if (latest) {
        lookupProblems.put(id, problem);
      }
      return new Lookup(null, problem);
    }
  }

  private boolean isOfSubject(SchemaId id, boolean key) {
    return !(id instanceof SchemaId.Numeric)
        || subjects.computeIfAbsent(id, this::subjectsOf).contains(subject(key));
  }

  private List<String> subjectsOf(SchemaId id) {
    try {
      List<String> path = List.of("schemas", "ids", text(id), "versions");
      return registry
          .call(caller, "GET", path, Map.of("deleted", "true"), null)
          .findValuesAsText("subject");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw ApiError.unavailable("The console is stopping.");
    }
  }

  private String subject(boolean key) {
    return SchemaFraming.subject(topic, key);
  }

  private static void requireWhole(Data data) {
    if (Boolean.TRUE.equals(data.truncated())) {
      throw ApiError.invalid("Truncated data can't be sent. Read the record with full=true.");
    }
  }

  private static @Nullable Data plain(@Nullable ByteBuffer bytes, @Nullable String problem) {
    if (bytes == null) {
      return null;
    }
    if (Utf8.readable(bytes) instanceof String text) {
      return new Data(text, Encoding.TEXT, null, null, bytes.remaining(), false, null, null, null);
    }
    return new Data(
        base64(bytes), Encoding.BASE64, null, null, bytes.remaining(), false, null, problem, null);
  }

  private static String base64(ByteBuffer bytes) {
    return Base64.getEncoder().encodeToString(Bytes.copy(bytes));
  }

  private static @Nullable Data cut(@Nullable Data data, int lengthMax) {
    return data == null ? null : data.truncatedTo(lengthMax);
  }

  private static String text(SchemaId id) {
    return SchemaFraming.shown(id).toString();
  }
}
