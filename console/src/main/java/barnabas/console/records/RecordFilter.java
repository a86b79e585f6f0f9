package barnabas.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import barnabas.record.BatchPeek;
import barnabas.record.BoundedRecords;
import barnabas.record.Header;
import barnabas.record.Record;
import barnabas.record.RecordBatch;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The conditions of a query on a record's content. Owned by one request.
final class RecordFilter {
  private static final TextSearch SCHEMA_HEADERS = new TextSearch("_schema_id");

  private static final JsonFactory JSON = new JsonFactory();
  private static final String NUMBER = "[-+]?\\d{1,100}(?:\\.\\d{1,100})?(?:[eE][-+]?\\d{1,3})?";
  private static final Pattern DECIMAL = Pattern.compile(NUMBER);
  private static final Pattern COMPARISON = Pattern.compile(" *([<>]=?|!?=) *(" + NUMBER + ") *");

  private final BatchPeek peek = new BatchPeek();
  private final RecordCodec codec;
  private final long timestampMsMax;
  private final @Nullable String key;
  private final @Nullable ByteBuffer keyBytes;
  private final String text;
  private final @Nullable BigDecimal number;
  private final @Nullable Comparison comparison;
  private final @Nullable TextSearch search;
  private final @Nullable String field;

  /// Whether JSON can only spell the text as it is, so that other values need no parsing.
  private final boolean literal;

  /// A text that the bytes of each match contain, unless it has a schema; null if nothing is known.
  private final @Nullable TextSearch required;

  RecordFilter(RecordQuery query, long timestampMsMax, RecordCodec codec) {
    this.timestampMsMax = timestampMsMax;
    this.codec = codec;
    key = query.key();
    keyBytes = key == null ? null : UTF_8.encode(key);
    text = requireNonNullElse(query.text(), "");
    number = text.matches("[-+]?\\d{1,100}(\\.\\d{1,100})?") ? new BigDecimal(text) : null;
    Matcher parts = COMPARISON.matcher(text);
    comparison =
        parts.matches() ? new Comparison(parts.group(1), new BigDecimal(parts.group(2))) : null;
    search = text.isEmpty() ? null : new TextSearch(text);
    String path = requireNonNullElse(query.field(), "").strip();
    field = path.isEmpty() ? null : path;
    literal = text.matches("[A-Za-z][\\w .:@-]*");
    if (query.keyFormat() != null || query.valueFormat() != null) {
      required = null;
    } else if (search != null && search.isAscii() && (field == null || literal)) {
      required = search;
    } else {
      // A binary key is shown in Base64, whose length is a multiple of 4.
      TextSearch ofKey = key == null || key.length() % 4 == 0 ? null : new TextSearch(key);
      required = ofKey != null && ofKey.isAscii() ? ofKey : null;
    }
  }

  /// False if no record of the batch matches. It is much quicker than looking at each.
  boolean mayMatch(RecordBatch batch) {
    ByteBuffer bytes = required == null ? null : peek.read(batch);
    return required == null
        || bytes == null
        || peek.lowestFirstByte() <= RecordCodec.MAGIC_MAX
        || required.mayBeIn(bytes)
        || (peek.hasHeaders() && SCHEMA_HEADERS.isIn(bytes));
  }

  /// A record that is too large to read or to decode may match, so it is shown.
  boolean matches(Record record) {
    if (record.timestampMs() > timestampMsMax || (key != null && !hasKey(record))) {
      return false;
    } else if (BoundedRecords.skipReason(record.headers()) != null) {
      return true;
    } else if (field != null) {
      return hasField(record, field);
    } else if (comparison != null && codec.formatted(record, false) instanceof String value) {
      return comparison.holdsFor(value);
    }
    return search == null
        || has(record, false, search)
        || has(record, true, search)
        || hasHeader(record, search);
  }

  private boolean hasKey(Record record) {
    if (codec.formatted(record, true) instanceof String shown && shown.equals(key)) {
      return true;
    }
    ByteBuffer bytes = record.key();
    if (bytes == null || bytes.equals(keyBytes)) {
      return bytes != null;
    }
    return (RecordCodec.mayNameSchema(record, true) || isBase64Length(bytes))
        && codec.decode(record, true) instanceof Data data
        && data.text().equals(key);
  }

  private boolean isBase64Length(ByteBuffer bytes) {
    return key != null && key.length() == (bytes.remaining() + 2) / 3 * 4;
  }

  private boolean has(Record record, boolean ofKey, TextSearch wanted) {
    if (codec.formatted(record, ofKey) instanceof String shown && wanted.isIn(shown)) {
      return true;
    }
    ByteBuffer bytes = ofKey ? record.key() : record.value();
    if (RecordCodec.mayNameSchema(record, ofKey)
        && codec.decode(record, ofKey) instanceof Data data
        && data.schemaId() != null) {
      return data.isUndecoded() || wanted.isIn(data.text());
    }
    return bytes != null && wanted.isIn(bytes);
  }

  private static boolean hasHeader(Record record, TextSearch wanted) {
    for (int i = 0; i < record.headers().size(); i++) {
      Header header = record.headers().get(i);
      if (wanted.isIn(header.key()) || (header.value() != null && wanted.isIn(header.value()))) {
        return true;
      }
    }
    return false;
  }

  private boolean hasField(Record record, String path) {
    if (literal && search != null && !has(record, false, search)) {
      return false;
    }
    Data value = codec.decode(record, false);
    if (value == null || value.encoding() == Data.Encoding.BASE64) {
      return value != null && value.isUndecoded();
    }
    try (JsonParser in = JSON.createParser(value.text())) {
      return in.nextToken() != null && isAt(in, path);
    } catch (IOException _) {
      return false;
    }
  }

  /// An array matches if any element does. Without a text, the field only has to exist.
  private boolean isAt(JsonParser in, String path) throws IOException {
    if (path.isEmpty() && text.isEmpty()) {
      return true;
    } else if (!in.currentToken().isStructStart()) {
      return path.isEmpty()
          && (in.getText().equalsIgnoreCase(text)
              || (comparison != null && comparison.holdsFor(in.getText()))
              || (in.currentToken().isNumeric() && isNumber(in)));
    }
    boolean array = in.currentToken() == JsonToken.START_ARRAY;
    while (!in.nextToken().isStructEnd()) {
      String rest = array ? path : below(in.currentName(), path);
      if (!array) {
        in.nextToken();
      }
      if (rest == null) {
        in.skipChildren();
      } else if (isAt(in, rest)) {
        return true;
      }
    }
    return false;
  }

  /// The path below a field, whose name may contain dots; null if the path leads elsewhere.
  private static @Nullable String below(String name, String path) {
    if (path.isEmpty() || !path.regionMatches(true, 0, name, 0, name.length())) {
      return null;
    }
    String rest = path.substring(name.length());
    return rest.isEmpty() ? rest : rest.startsWith(".") ? rest.substring(1) : null;
  }

  private boolean isNumber(JsonParser in) throws IOException {
    try {
      return number != null && number.compareTo(in.getDecimalValue()) == 0;
    } catch (NumberFormatException _) {
      return false;
    }
  }

  /// A condition such as `>=100`. It also applies to numbers in strings, as decimals often are.
  private record Comparison(String operator, BigDecimal bound) {
    boolean holdsFor(String value) {
      if (!DECIMAL.matcher(value).matches()) {
        return false;
      }
      int order = new BigDecimal(value).compareTo(bound);
      return operator.equals("!=")
          ? order != 0
          : operator.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
    }
  }
}
