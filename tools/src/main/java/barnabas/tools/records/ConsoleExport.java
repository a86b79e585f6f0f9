package barnabas.tools.records;

import static java.util.Objects.requireNonNull;

import barnabas.admin.text.ToolFailure;
import barnabas.client.ProducerRecord;
import barnabas.tools.output.JsonValue;
import barnabas.tools.schemas.EncodingOptions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads the console's export in JSON Lines: converts its objects to those of `consume --json`, and
/// restores the order of their offsets. An export may begin with the newest record, and a copy in
/// that order would end with each key's oldest value. Owned by one [JsonLines].
final class ConsoleExport {
  private static final Set<String> FIELDS =
      Set.of("partition", "offset", "timestampMs", "key", "value", "headers", "problem");
  private static final long HELD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

  private final EncodingOptions schemas;
  private final Set<String> notes = new LinkedHashSet<>();
  private final Map<String, Long> firstOffsets = new HashMap<>();
  private final List<Held> held = new ArrayList<>();
  private long heldBytes;
  private Order order = Order.UNKNOWN;

  ConsoleExport(EncodingOptions schemas) {
    this.schemas = schemas;
  }

  /// The partition may have been removed, for a topic with fewer of them.
  static boolean isRecord(Map<?, ?> object) {
    return FIELDS.containsAll(object.keySet())
        && object.containsKey("timestampMs")
        && object.containsKey("problem")
        && object.get("offset") instanceof Number
        && object.get("headers") instanceof List;
  }

  /// The record as `consume --json` prints it.
  ///
  /// @throws ToolFailure if the export lacks a part of it
  Map<String, @Nullable Object> converted(Map<?, ?> object) {
    if (!isRecord(object)) {
      throw new ToolFailure("is not a record of the console's export, as the first line is");
    } else if (object.get("problem") != null) {
      throw new ToolFailure("was exported without its value; copy it with 'consume --json'");
    }
    var record = new JsonValue(object);
    Map<String, @Nullable Object> parts = new HashMap<>();
    parts.put("partition", object.get("partition"));
    parts.put("offset", object.get("offset"));
    parts.put("timestamp", object.get("timestampMs"));
    parts.put("key", data(record.at("key"), "key", schemas.hasKeySchema()));
    parts.put("value", data(record.at("value"), "value", schemas.hasValueSchema()));
    parts.put("headers", record.at("headers").elements().stream().map(this::header).toList());
    return parts;
  }

  /// Keeps a record for [#released]. The first two of one partition show the export's order.
  void hold(JsonValue exported, ProducerRecord record, int lineBytes) {
    long offset = requireNonNull(exported.at("offset").number()).longValue();
    if (order == Order.UNKNOWN
        && exported.at("partition").value() != null
        && firstOffsets.putIfAbsent(exported.at("partition").text(), offset)
            instanceof Long first) {
      order = offset < first ? Order.NEWEST_FIRST : Order.OLDEST_FIRST;
    }
    held.add(new Held(offset, record));
    heldBytes += lineBytes;
    if (heldBytes > HELD_BYTES_MAX) {
      throw new ToolFailure(
          "the export is too large to be sorted; export the oldest records first, or reverse it with 'tac'");
    }
  }

  /// The records that no later line can precede.
  List<ProducerRecord> released(boolean ended) {
    if (order != Order.OLDEST_FIRST && !ended) {
      return List.of();
    }
    held.sort(Comparator.comparingLong(Held::offset));
    List<ProducerRecord> records = held.stream().map(Held::record).toList();
    held.clear();
    heldBytes = 0;
    return records;
  }

  List<String> notes() {
    return List.copyOf(notes);
  }

  private Map<String, @Nullable Object> header(JsonValue exported) {
    Map<String, @Nullable Object> header = new HashMap<>();
    header.put("name", exported.at("name").value());
    header.put("value", data(exported.at("value"), "header", false));
    return header;
  }

  private @Nullable Object data(JsonValue data, String part, boolean hasSchema) {
    if (data.value() == null) {
      return null;
    }
    if (!(data.at("text").value() instanceof String text)
        || Boolean.TRUE.equals(data.at("truncated").value())) {
      throw new ToolFailure("lacks the whole text of its " + part);
    }
    return switch (data.at("encoding").text()) {
      case "TEXT" -> text;
      case "BASE64" -> Map.of(JsonLines.BASE64, text);
      case "SCHEMA" -> hasSchema ? text : stored(data, part);
      default -> throw new ToolFailure("has a " + part + " in an unknown encoding");
    };
  }

  private Object stored(JsonValue data, String part) {
    if (!(data.at("stored").value() instanceof String bytes)) {
      throw new ToolFailure(
          "has a decoded %s without its stored bytes; give --%1$s-subject or --%1$s-schema-id"
              .formatted(part));
    }
    notes.add(
        "the %ss kept their stored bytes and schema ids; --%1$s-subject encodes their text instead"
            .formatted(part));
    return Map.of(JsonLines.BASE64, bytes);
  }

  private enum Order {
    UNKNOWN,
    OLDEST_FIRST,
    NEWEST_FIRST
  }

  private record Held(long offset, ProducerRecord record) {}
}
