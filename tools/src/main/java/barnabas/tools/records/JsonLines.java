package barnabas.tools.records;

import barnabas.admin.records.RecordJson;
import barnabas.admin.records.RecordJson.Part;
import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.schemas.format.WireFormat;
import barnabas.tools.output.Json;
import barnabas.tools.output.JsonText;
import barnabas.tools.schemas.EncodingOptions;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Parses JSON lines in the format of [RecordJson], so that a topic can be copied unchanged. Topic
/// and offset are ignored. A string key or value is used as text, `{"base64": "…"}` as bytes, and
/// any other non-null value as its JSON. A decoded key or value needs a schema to encode its JSON.
///
/// If the first object has any other field, the input consists of events: each object is a value.
/// An object such as `{"timestamp":1,"value":2}` may be either, and is refused unless an option
/// decides.
final class JsonLines implements LineReader {
  private static final Set<String> IGNORED =
      Set.of("topic", "offset", "keyschemaid", "valueschemaid");

  /// An object with all of these fields was read from a topic.
  private static final Set<String> EXPORTED = Set.of("offset", "headers", "key", "value");

  /// A record has these fields with their exact contents, so neither reading loses anything.
  private static final Set<Set<String>> PAIRS =
      Set.of(Set.of("key", "value"), Set.of("key", "value", "headers"));

  private final EventOptions options;
  private final EncodingOptions schemas;
  private final Set<String> notes = new LinkedHashSet<>();
  private boolean first = true;
  private boolean events;

  JsonLines(EventOptions options, EncodingOptions schemas) {
    this.schemas = schemas;
    this.options = options;
    this.events = options.areGiven();
  }

  @Override
  public @Nullable ProducerRecord record(ProducerRecord usual, byte[] line, long nowMs) {
    String text = Utf8.forJson(ByteBuffer.wrap(line));
    if (text.isBlank()) {
      return null;
    }
    if (!(JsonText.read(text) instanceof Map<?, ?> object)) {
      throw new ToolFailure("is not a JSON object");
    }
    if (!events && object.get(RecordJson.PROBLEM) instanceof String problem) {
      throw new ToolFailure(
          "was exported without its value (%s); copy it with 'consume --json'".formatted(problem));
    } else if (first && !events && !options.asRecord) {
      detectEvents(object);
    }
    first = false;
    if (events) {
      // No string spans lines, so the blanks at the ends of lines are outside of strings.
      String oneLine = text.lines().map(String::strip).collect(Collectors.joining());
      return options.record(usual, object, oneLine, nowMs);
    }
    requireRecord(object);
    return fromParts(usual, object, nowMs);
  }

  @Override
  public List<String> notes() {
    return List.copyOf(notes);
  }

  private void detectEvents(Map<?, ?> object) {
    for (Object name : object.keySet()) {
      String small = String.valueOf(name).toLowerCase(Locale.ROOT);
      if (!LineFormat.Field.NAMES.contains(small) && !IGNORED.contains(small)) {
        events = true;
        notes.add(
            "each object became a value as it is, since the first has the field %s; --key-field NAME"
                    .formatted(name)
                + " chooses a key");
        return;
      }
    }
  }

  /// @throws ToolFailure if the object may be an event, whose fields a record would lose
  private void requireRecord(Map<?, ?> object) {
    Set<String> names = new LinkedHashSet<>();
    for (Object name : object.keySet()) {
      String small = String.valueOf(name).toLowerCase(Locale.ROOT);
      if (!LineFormat.Field.NAMES.contains(small) && !IGNORED.contains(small)) {
        throw new ToolFailure(
            "'%s' is not one of partition, timestamp, headers, key and value; --as-value writes each object as the value"
                .formatted(name));
      } else if (!names.add(small)) {
        throw new ToolFailure(
            "has the field %s twice; --as-value writes each object as the value".formatted(small));
      }
    }
    if (!options.asRecord && !names.containsAll(EXPORTED) && !PAIRS.contains(names)) {
      throw new ToolFailure(
          "is ambiguous, since its fields %s may be data or the parts of a record; --as-value writes each object as the value, and --as-record takes the fields as parts"
              .formatted(names));
    }
  }

  private ProducerRecord fromParts(ProducerRecord usual, Map<?, ?> object, long nowMs) {
    // Only records read from a topic have an offset, and their time is always in milliseconds.
    boolean copied = object.containsKey("offset");
    int partition = usual.partition();
    long timestampMs = usual.timestampMs();
    ByteBuffer key = usual.key();
    ByteBuffer value = null;
    List<Header> headers = usual.headers();
    for (Map.Entry<?, ?> entry : object.entrySet()) {
      @Nullable Object given = entry.getValue();
      switch (String.valueOf(entry.getKey()).toLowerCase(Locale.ROOT)) {
        case "partition" -> partition = usual.partition() < 0 ? partition(given) : partition;
        case "timestamp" -> timestampMs = timestamp(usual, given, copied, nowMs);
        case "key" ->
            key =
                usual.key() == null
                    ? payload(given, object, Part.KEY, schemas.hasKeySchema())
                    : key;
        case "value" -> value = payload(given, object, Part.VALUE, schemas.hasValueSchema());
        case "headers" -> headers = headers(usual.headers(), given);
        default -> {}
      }
    }
    if (value == null && object.containsKey(Part.VALUE.schemaId())) {
      throw new ToolFailure("has a valueSchemaId, but no value");
    }
    return new ProducerRecord(usual.topic(), partition, timestampMs, key, value, headers);
  }

  @Override
  public boolean readsJsonObjects() {
    return true;
  }

  /// An object may span several lines, as `jq` prints it, but no string does.
  static int openBrackets(byte[] line, int before) {
    int open = before;
    boolean quoted = false;
    for (int at = 0; at < line.length; at++) {
      switch (line[at]) {
        case '"' -> quoted = !quoted;
        case '\\' -> at++;
        case '{', '[' -> open += quoted ? 0 : 1;
        case '}', ']' -> open -= quoted ? 0 : 1;
        default -> {}
      }
    }
    return quoted ? 0 : open;
  }

  private static @Nullable ByteBuffer payload(
      @Nullable Object given, Map<?, ?> record, Part part, boolean hasSchema) {
    if (!record.containsKey(part.schemaId())) {
      ByteBuffer bytes = bytes(given);
      if (hasSchema
          && record.containsKey("offset")
          && bytes != null
          && WireFormat.read(bytes, null) != null) {
        throw new ToolFailure(
            "has a "
                + part.name()
                + " with a schema id that was not decoded; copy the records undecoded, without a schema");
      }
      return bytes;
    } else if (hasSchema) {
      return Utf8.bytes(Json.of(given));
    }
    // It would be stored as plain JSON.
    throw new ToolFailure(
        "has a decoded %s; give --%1$s-subject or --%1$s-schema-id, or consume without --decode (in the console: Exact copy)"
            .formatted(part.name()));
  }

  private static @Nullable ByteBuffer bytes(@Nullable Object given) {
    if (given == null) {
      return null;
    }
    if (given instanceof String text) {
      return Utf8.bytes(text);
    }
    if (given instanceof Map<?, ?> map
        && map.size() == 1
        && map.get(RecordJson.BASE64) instanceof String text) {
      try {
        return ByteBuffer.wrap(Base64.getDecoder().decode(text));
      } catch (IllegalArgumentException e) {
        throw new ToolFailure("'" + text + "' is not base64");
      }
    }
    return Utf8.bytes(Json.of(given));
  }

  private static int partition(@Nullable Object given) {
    return switch (given) {
      case null -> ProducerRecord.ANY;
      case BigDecimal number -> LineFormat.partition(number.toPlainString());
      case String text -> LineFormat.partition(text);
      default -> throw new ToolFailure("partition: " + Json.of(given) + " is not a number");
    };
  }

  /// @param copied whether it was read from a topic, where -1 is for a record without a time
  private static long timestamp(
      ProducerRecord usual, @Nullable Object given, boolean copied, long nowMs) {
    if (usual.timestampMs() >= 0 || given == null) {
      return usual.timestampMs();
    }
    if (!(given instanceof BigDecimal number)) {
      return Times.milliseconds("timestamp: ", given.toString(), nowMs);
    }
    return copied && number.stripTrailingZeros().scale() <= 0
        ? number.longValue()
        : Times.milliseconds("timestamp: ", number.toPlainString(), nowMs);
  }

  private static List<Header> headers(List<Header> usual, @Nullable Object given) {
    var headers = new ArrayList<>(usual);
    if (given == null) {
      return usual;
    }
    if (given instanceof Map<?, ?> map) {
      map.forEach((name, value) -> headers.add(new Header(String.valueOf(name), bytes(value))));
      return List.copyOf(headers);
    }
    if (!(given instanceof List<?> list)) {
      throw new ToolFailure("headers: give {\"a\":\"1\"} or [{\"name\":\"a\",\"value\":\"1\"}]");
    }
    for (Object one : list) {
      if (!(one instanceof Map<?, ?> map && map.get("name") instanceof String name)) {
        throw new ToolFailure("headers: " + Json.of(one) + " has no name");
      }
      if (!Set.of("name", "value").containsAll(map.keySet())) {
        throw new ToolFailure("headers: " + Json.of(one) + " has fields beside name and value");
      }
      headers.add(new Header(name, bytes(map.get("value"))));
    }
    return List.copyOf(headers);
  }
}
