package barnabas.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import barnabas.admin.records.BinaryFormat;
import barnabas.admin.records.RecordJson;
import barnabas.admin.records.SchemaFraming;
import barnabas.admin.text.Utf8;
import barnabas.auth.Bytes;
import barnabas.client.TopicPartition;
import barnabas.console.records.Data.Encoding;
import barnabas.console.records.TopicRecord.RecordHeader;
import barnabas.console.user.ApiError;
import barnabas.host.http.HttpUser;
import barnabas.record.BoundedRecords;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.RecordDecoder;
import barnabas.schemas.format.RecordDecoder.Decoded;
import barnabas.schemas.format.RecordDecoder.Invalid;
import barnabas.schemas.format.RecordDecoder.Unknown;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import barnabas.schemas.rest.SchemaAccess;
import com.fasterxml.jackson.databind.util.RawValue;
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

  private static final int FORMATTED_BYTES_MAX = 1_000;

  private final SchemaAccess registry;
  private final HttpUser caller;
  private final String topic;
  private final RecordMemory memory;
  private @Nullable BinaryFormat keyFormat;
  private @Nullable BinaryFormat valueFormat;
  private final UserSchemas schemas;
  private final RecordDecoder decoder;
  private final Map<SchemaId, List<String>> subjects = new HashMap<>();

  public RecordCodec(SchemaAccess registry, HttpUser caller, String topic, RecordMemory memory) {
    this.memory = memory;
    this.registry = registry;
    this.caller = caller;
    this.topic = topic;
    schemas = new UserSchemas(registry, caller, memory);
    decoder = new RecordDecoder(schemas);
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

  /// See [RecordJson].
  Map<String, @Nullable Object> exported(int partition, Record record, boolean decodes) {
    return RecordJson.of(
        new TopicPartition(topic, partition),
        record,
        decodes ? decoded(record, true) : null,
        decodes ? decoded(record, false) : null,
        RawValue::new);
  }

  private @Nullable Decoded decoded(Record record, boolean key) {
    return SchemaFraming.decode(decoder, topic, record, key) instanceof Decoded decoded
            && !mayBeNumber(record, key, decoded)
        ? decoded
        : null;
  }

  private boolean mayBeNumber(Record record, boolean key, Decoded decoded) {
    return (key ? record.key() : record.value()) instanceof ByteBuffer bytes
        && bytes.remaining() == Long.BYTES
        && !isOfSubject(decoded.id(), key);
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
    // An export decodes it whatever the format.
    return (formatted(record, key) instanceof String shown ? shown.length() : 0)
        + (mayNameSchema(record, key) && decoded(record, key) instanceof Decoded decoded
            ? decoded.json().length()
            : 0);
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
    if (bytes == null) {
      return null;
    }
    int size = bytes.remaining();
    return switch (SchemaFraming.decode(decoder, topic, record, key)) {
      case null -> plain(bytes, null);
      case Unknown(SchemaId id) ->
          plain(
              bytes,
              "It may be encoded by the schema with "
                  + id
                  + ": "
                  + schemas.problem(id, subject(key)));
      case Decoded decoded when mayBeNumber(record, key, decoded) ->
          plain(
              bytes,
              "It is a 64-bit number, or is encoded by the schema with %s, which is not of this topic."
                  .formatted(decoded.id()));
      case Decoded(SchemaId id, var message, String json) -> {
        String stored = key ? base64(bytes) : null;
        yield new Data(json, Encoding.SCHEMA, text(id), message, size, false, stored, null, null);
      }
      case Invalid(SchemaId id, var cause) when cause.isTooLarge() -> {
        String problem = "It is too large to decode with this broker's heap: " + cause.getMessage();
        yield new Data(
            base64(bytes), Encoding.BASE64, text(id), null, size, false, null, problem, null);
      }
      case Invalid(SchemaId id, var cause) ->
          plain(bytes, "It does not match the schema with " + id + ": " + cause.getMessage());
    };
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
              memory.convert(limits -> codec.with(limits).fromJson(data.text()))));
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
