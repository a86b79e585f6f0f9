package barnabas.tools.records;

import barnabas.admin.records.BinaryFormat;
import barnabas.admin.records.RecordJson;
import barnabas.admin.records.SchemaFraming;
import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.TopicPartition;
import barnabas.connect.PrintableText;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.schemas.format.RecordDecoder;
import barnabas.schemas.format.RecordDecoder.Decoded;
import barnabas.tools.output.Json;
import barnabas.tools.output.Terminal;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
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
  private final RecordDecoder decoder;
  private final @Nullable BinaryFormat keyFormat;
  private final @Nullable BinaryFormat valueFormat;

  private RecordFormat(
      @Nullable String format,
      RecordDecoder decoder,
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
    return new RecordFormat(
        text.replace("\\n", "\n").replace("\\t", "\t"), RecordDecoder.NONE, null, null);
  }

  /// One JSON object a line.
  static RecordFormat json() {
    return new RecordFormat(null, RecordDecoder.NONE, null, null);
  }

  RecordFormat with(
      RecordDecoder other, @Nullable BinaryFormat keys, @Nullable BinaryFormat values) {
    return new RecordFormat(format, other, keys, values);
  }

  public void print(Terminal terminal, TopicPartition partition, Record record) {
    PrintStream out = terminal.out();
    if (format == null) {
      Decoded key = decoded(partition, record, true);
      Decoded value = decoded(partition, record, false);
      out.println(Json.of(RecordJson.of(partition, record, key, value, Json.Verbatim::new)));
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
        case 's' -> bytes(terminal, shown(partition, record, false), PrintableText::lines);
        case 'k' -> bytes(terminal, shown(partition, record, true), PrintableText::line);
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

  private @Nullable ByteBuffer shown(TopicPartition partition, Record record, boolean key) {
    BinaryFormat binary = key ? keyFormat : valueFormat;
    return binary != null && binary.text(key ? record.key() : record.value()) instanceof String text
        ? Utf8.bytes(text)
        : SchemaFraming.readable(decoder, partition.topic(), record, key);
  }

  private @Nullable Decoded decoded(TopicPartition partition, Record record, boolean key) {
    return SchemaFraming.decode(decoder, partition.topic(), record, key) instanceof Decoded decoded
        ? decoded
        : null;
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
}
