package barnabas.tools.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import barnabas.admin.text.ToolFailure;
import barnabas.admin.text.Utf8;
import barnabas.client.ProducerRecord;
import barnabas.record.Header;
import barnabas.schemas.format.WireFormat;
import barnabas.tools.output.Json;
import barnabas.tools.schemas.EncodingOptions.Encoders;
import barnabas.tools.schemas.PayloadEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Takes the keys and values of another reader as JSON, and encodes them with their schemas. Null
/// keys and values stay null.
///
/// @param valuesOnly whether the input is a sequence of JSON values, each of one or more lines
record EncodingReader(LineReader lines, Encoders encoders, boolean valuesOnly)
    implements LineReader {

  @Override
  public @Nullable ProducerRecord record(ProducerRecord usual, byte[] line, long nowMs) {
    ProducerRecord record = lines.record(usual, line, nowMs);
    boolean skipped = encoders.value() != null && new String(line, ISO_8859_1).isBlank();
    return record == null || skipped ? null : encoded(record);
  }

  /// CSV holds back only empty lines, and those are no JSON values.
  @Override
  public List<ProducerRecord> released(ProducerRecord usual, boolean ended) {
    List<ProducerRecord> held = lines.released(usual, ended);
    return encoders.value() != null ? List.of() : held.stream().map(this::encoded).toList();
  }

  @Override
  public int open(byte[] line, int before) {
    return valuesOnly ? JsonLines.openBrackets(line, before) : lines.open(line, before);
  }

  @Override
  public boolean readsJsonObjects() {
    return lines.readsJsonObjects();
  }

  @Override
  public @Nullable String checkOnly(byte[] line) {
    return valuesOnly ? null : lines.checkOnly(line);
  }

  @Override
  public boolean invalidatesEarlierLines() {
    return lines.invalidatesEarlierLines();
  }

  @Override
  public List<String> notes() {
    return lines.notes();
  }

  /// A copied record may name its former schema in a header, which consumers would prefer.
  private ProducerRecord encoded(ProducerRecord record) {
    List<Header> headers = new ArrayList<>(record.headers());
    ByteBuffer key = record.key();
    ByteBuffer value = record.value();
    PayloadEncoder keys = encoders.key();
    PayloadEncoder values = encoders.value();
    if (keys != null && key != null) {
      key = encodedKey(keys, Utf8.forJson(key));
      headers.removeIf(header -> header.key().equals(WireFormat.KEY_HEADER));
    }
    if (values != null && value != null) {
      value = values.encode(Utf8.forJson(value));
      headers.removeIf(header -> header.key().equals(WireFormat.VALUE_HEADER));
    }
    return new ProducerRecord(
        record.topic(), record.partition(), record.timestampMs(), key, value, headers);
  }

  /// A key that is a string needs no quotes, since `-k`, `-K` and `--key-field` give none.
  private static ByteBuffer encodedKey(PayloadEncoder encoder, String text) {
    try {
      return encoder.encode(text);
    } catch (ToolFailure asJson) {
      var failure = new ToolFailure("key: " + asJson.getMessage());
      if (text.matches("(?s)\\s*[{\\[\"].*")) {
        throw failure;
      }
      try {
        return encoder.encode(Json.of(text));
      } catch (ToolFailure asString) {
        throw failure;
      }
    }
  }
}
