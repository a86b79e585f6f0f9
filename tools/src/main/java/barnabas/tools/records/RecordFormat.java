package barnabas.tools.records;

import barnabas.client.TopicPartition;
import barnabas.connect.PrintableText;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.tools.output.Json;
import barnabas.tools.output.Terminal;
import barnabas.tools.output.ToolFailure;
import barnabas.tools.output.Utf8;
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
/// not text become an object with base64.
public final class RecordFormat {

  private static final String PLACES = "sktpoTdh%";
  private static final byte[] NULL = "null".getBytes(StandardCharsets.UTF_8);

  private final @Nullable String format;

  private RecordFormat(@Nullable String format) {
    this.format = format;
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
    return new RecordFormat(text.replace("\\n", "\n").replace("\\t", "\t"));
  }

  /// One JSON object a line.
  static RecordFormat json() {
    return new RecordFormat(null);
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
        case 's' -> bytes(terminal, record.value(), PrintableText::lines);
        case 'k' -> bytes(terminal, record.key(), PrintableText::line);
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

  private static Map<String, @Nullable Object> object(TopicPartition partition, Record record) {
    var object = new LinkedHashMap<String, @Nullable Object>();
    object.put("topic", partition.topic());
    object.put("partition", partition.partition());
    object.putAll(object(record));
    return object;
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
