package barnabas.tools.records;

import barnabas.admin.records.BinaryFormat;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.TopicPartition;
import barnabas.connect.PrintableText;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.tools.output.Json;
import barnabas.tools.output.Terminal;
import barnabas.tools.schemas.RecordDecoder;
import barnabas.tools.schemas.RecordDecoder.Decoded;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Prints records using a kcat-style format string, or as JSON. Keys and values are printed byte
/// for byte, except on a terminal, where control characters are escaped. In JSON, bytes that are
/// not text become an object with base64. With a decoder, keys and values that name a schema are
/// printed as JSON.
public final class RecordFormat {

  private static final String PLACES = "sktpoTdh%";
  private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

  private final @Nullable String format;
  private final @Nullable RecordDecoder decoder;
  private final @Nullable BinaryFormat keyFormat;
  private final @Nullable BinaryFormat valueFormat;

  private RecordFormat(
      @Nullable String format,
      @Nullable RecordDecoder decoder,
      @Nullable BinaryFormat keyFormat,
      @Nullable BinaryFormat valueFormat) {
    this.keyFormat = keyFormat;
    this.valueFormat = valueFormat;
    this.format = format;
    this.decoder = decoder;
  }

  /// @param text with `\n` and `\t` for a newline and a tab
  public static RecordFormat of(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) == '%' && i + 1 < text.length()) {
        i++;
        if (PLACES.indexOf(text.charAt(i)) < 0) {
          throw ToolFailure.usage("--format: there is no %" + text.charAt(i));
        }
      }
    }
    return new RecordFormat(text.replace("\\n", "\n").replace("\\t", "\t"), null, null, null);
  }

  /// One JSON object a line.
  static RecordFormat json() {
    return new RecordFormat(null, null, null, null);
  }

  RecordFormat with(
      @Nullable RecordDecoder other, @Nullable BinaryFormat keys, @Nullable BinaryFormat values) {
    return new RecordFormat(format, other, keys, values);
  }

  public void print(Terminal terminal, TopicPartition partition, Record record) {
    PrintStream out = terminal.out();
    if (format == null) {
      out.println(Json.of(object(partition, record)));
      return;
    }
    for (int i = 0; i < format.length(); i++) {
      char c = format.charAt(i);
      if (c != '%' || i + 1 == format.length()) {
        out.print(c);
        continue;
      }
      i++;
      switch (format.charAt(i)) {
        case 's' -> bytes(terminal, value(partition, record), PrintableText::lines);
        case 'k' -> bytes(terminal, key(partition, record), PrintableText::line);
        case 't' -> out.print(partition.topic());
        case 'p' -> out.print(partition.partition());
        case 'o' -> out.print(record.offset());
        case 'T' -> out.print(record.timestampMs());
        case 'd' -> out.print(Instant.ofEpochMilli(record.timestampMs()));
        case 'h' -> headers(terminal, record.headers());
        default -> out.print('%');
      }
    }
  }

  private @Nullable ByteBuffer key(TopicPartition partition, Record record) {
    if (keyFormat != null && keyFormat.text(record.key()) instanceof String text) {
      return Utf8.bytes(text);
    }
    Decoded key = decoder == null ? null : decoder.key(partition.topic(), record);
    return key == null ? record.key() : Utf8.bytes(key.json());
  }

  private @Nullable ByteBuffer value(TopicPartition partition, Record record) {
    if (valueFormat != null && valueFormat.text(record.value()) instanceof String text) {
      return Utf8.bytes(text);
    }
    Decoded value = decoder == null ? null : decoder.value(partition.topic(), record);
    return value == null ? record.value() : Utf8.bytes(value.json());
  }

  private static void headers(Terminal terminal, List<Header> headers) {
    String separator = "";
    for (Header header : headers) {
      bytes(terminal, Utf8.bytes(separator + header.key() + "="), PrintableText::line);
      bytes(terminal, header.value(), PrintableText::line);
      separator = ",";
    }
  }

  /// @param escape applied if the output is a terminal
  private static void bytes(
      Terminal terminal, @Nullable ByteBuffer bytes, UnaryOperator<String> escape) {
    byte[] copy = NULL;
    if (bytes != null) {
      copy = new byte[bytes.remaining()];
      bytes.duplicate().get(copy);
    }
    if (terminal.screens().out()) {
      terminal.out().print(escape.apply(new String(copy, StandardCharsets.UTF_8)));
    } else {
      terminal.out().write(copy, 0, copy.length);
    }
  }

  private Map<String, @Nullable Object> object(TopicPartition partition, Record record) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("topic", partition.topic());
    object.put("partition", partition.partition());
    object.putAll(object(record));
    if (decoder != null) {
      replace(object, "key", JsonLines.KEY_SCHEMA_ID, decoder.key(partition.topic(), record));
      replace(object, "value", JsonLines.VALUE_SCHEMA_ID, decoder.value(partition.topic(), record));
    }
    return object;
  }

  private static void replace(
      Map<String, @Nullable Object> object, String field, String idField, @Nullable Decoded part) {
    if (part != null) {
      object.put(field, new Json.Verbatim(part.json()));
      object.put(idField, part.schemaId());
    }
  }

  /// A record as a JSON object.
  public static Map<String, @Nullable Object> object(Record record) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("offset", record.offset());
    object.put("timestamp", record.timestampMs());
    var headers = new ArrayList<Map<String, @Nullable Object>>();
    for (Header header : record.headers()) {
      var one = new LinkedHashMap<String, @Nullable Object>();
      one.put("name", header.key());
      one.put("value", JsonLines.shown(header.value()));
      headers.add(one);
    }
    object.put("headers", headers);
    object.put("key", JsonLines.shown(record.key()));
    object.put("value", JsonLines.shown(record.value()));
    return object;
  }
}
