package barnabas.tools.records;

import barnabas.admin.text.Times;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.schemas.format.FieldType;
import barnabas.tools.output.Json;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Options of `produce` for event input, where a whole JSON object or table row becomes the
/// record's value.
final class EventOptions {

  @Option(
      names = "--as-value",
      description =
          "Each row or JSON object is the value, even if its fields are named key, value or"
              + " timestamp.")
  boolean asValue;

  @Option(
      names = "--as-record",
      description =
          "The fields of each JSON object are parts of a record: key, value, headers, partition and"
              + " timestamp.")
  boolean asRecord;

  @Option(
      names = "--key-field",
      paramLabel = "NAME",
      description = "The column or JSON field that is the key; user.id for a nested one.")
  @Nullable String keyField;

  @Option(
      names = "--timestamp-field",
      paramLabel = "NAME",
      description = "The column or JSON field that is the record's time.")
  @Nullable String timestampField;

  @Option(
      names = "--columns",
      paramLabel = "NAME",
      split = ",",
      description = "The names of the columns, for a table without a header.")
  List<String> columns = new ArrayList<>();

  @Option(
      names = "--text-columns",
      paramLabel = "NAME",
      split = ",",
      description = "Columns that stay strings even if they look like numbers, such as zip codes.")
  List<String> textColumns = new ArrayList<>();

  @Option(names = "--decimal-comma", description = "Numbers in the table are written as 10,5.")
  boolean decimalComma;

  /// A column's type in the values' schema.
  Function<String, FieldType> typeBySchema = _ -> new FieldType.Other();

  /// Whether any option but `--as-record` is given. Each of them declares that the input consists
  /// of events.
  boolean areGiven() {
    return asValue || keyField != null || timestampField != null || needCsv();
  }

  boolean needCsv() {
    return !columns.isEmpty() || !textColumns.isEmpty() || decimalComma;
  }

  /// @throws ToolFailure if an option names a column that the table lacks
  void requireColumns(List<String> header) {
    require("--key-field", keyField, header);
    require("--timestamp-field", timestampField, header);
    textColumns.forEach(name -> require("--text-columns", name, header));
  }

  /// @param usual supplies everything that the event does not
  /// @param fields of the event
  /// @param json the event as text
  ProducerRecord record(ProducerRecord usual, Map<?, ?> fields, String json, long nowMs) {
    ByteBuffer key = usual.key();
    if (keyField != null) {
      String text = text("--key-field", keyField, fields);
      key = text == null ? null : Utf8.bytes(text);
    }
    long timestampMs = usual.timestampMs();
    if (timestampField != null) {
      String text = text("--timestamp-field", timestampField, fields);
      if (text == null) {
        throw new ToolFailure(timestampField + " is empty, but --timestamp-field needs a time");
      }
      timestampMs = Times.ofCell(timestampField + ": ", text, nowMs);
    }
    return new ProducerRecord(
        usual.topic(), usual.partition(), timestampMs, key, Utf8.bytes(json), usual.headers());
  }

  /// A field's value without quotes. A field whose own name has dots takes precedence over a path.
  private static @Nullable String text(String option, String path, Map<?, ?> fields) {
    int dot = path.indexOf('.');
    if (!fields.containsKey(path)
        && dot > 0
        && fields.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
      return text(option, path.substring(dot + 1), nested);
    }
    require(option, path, fields.keySet());
    return switch (fields.get(path)) {
      case null -> null;
      case String text -> text;
      case BigDecimal number -> number.toPlainString();
      case Object other -> Json.of(other);
    };
  }

  private static void require(String option, @Nullable String name, Collection<?> names) {
    if (name != null && !names.contains(name)) {
      String all = names.stream().map(String::valueOf).collect(Collectors.joining(", "));
      throw new ToolFailure(
          "%s: there is no field %s; the fields are %s".formatted(option, name, all));
    }
  }
}
