package barnabas.sql.rest;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/// Writes a streaming response as JSON lines or as a JSON array. Owned by the writing thread.
final class JsonItemWriter {
  private final SqlExchange exchange;
  private final Style style;
  private final ChunkedOutput held;
  private final JsonGenerator json;
  private boolean empty = true;

  /// The separator between items.
  enum Style {
    LINES,
    /// Lines, each in a frame of its own: npm's ksqldb-client takes each frame for one value.
    FRAMES,
    ARRAY,
    /// An array whose items end their lines at once, for clients that wait for whole lines. It has
    /// to end with [JsonItemWriter#addLast].
    OPEN_ARRAY
  }

  /// Writes one item.
  interface Item {
    void write(JsonGenerator out) throws IOException;
  }

  JsonItemWriter(SqlExchange exchange, Style style) throws IOException {
    this.exchange = exchange;
    this.style = style;
    this.held = new ChunkedOutput(exchange::write);
    this.json = JsonTrees.JSON.createGenerator(held);
    if (isArray()) {
      json.writeRaw('[');
    }
  }

  void addTree(Object tree) throws IOException {
    add(out -> JsonTrees.write(out, tree));
  }

  void add(Item item) throws IOException {
    put(item);
    if (style != Style.ARRAY) {
      json.writeRaw(style == Style.OPEN_ARRAY ? ",\n" : "\n");
    }
    if (style == Style.FRAMES) {
      flush();
    }
  }

  /// Adds one more, and ends the answer.
  void addLast(Object tree) throws IOException {
    put(out -> JsonTrees.write(out, tree));
    if (!isArray()) {
      json.writeRaw('\n');
    }
    end();
  }

  /// Sends the buffered items, or else only the response's headers, if those are still unsent.
  void flush() throws IOException {
    json.flush();
    if (!held.isEmpty() || !exchange.isBegun()) {
      held.send(false);
    }
  }

  void end() throws IOException {
    if (isArray()) {
      json.writeRaw("]\n");
    }
    json.close();
    held.send(true);
  }

  private void put(Item item) throws IOException {
    if (style == Style.ARRAY && !empty) {
      json.writeRaw(",\n");
    }
    empty = false;
    item.write(json);
  }

  private boolean isArray() {
    return style == Style.ARRAY || style == Style.OPEN_ARRAY;
  }
}
