package barnabas.console.records;

import org.jspecify.annotations.Nullable;

/// A key, a value or a header's value.
///
/// @param encoding when sending, `TEXT` unless given
/// @param schemaId a number or a GUID; when sending, the subject's latest unless given
/// @param message the name of a Protobuf message or Avro record; when sending, the first unless
///   given
/// @param bytes the stored size; ignored when sending
/// @param truncated true if the text is only the beginning; such data can't be sent
/// @param stored for a key with a schema, and for such a value with `full` or in an export, its
///   bytes in Base64. Send these for an exact copy, since encoding the JSON can give other bytes;
///   ignored when sending
/// @param problem why data that names a schema could not be decoded
/// @param formatted its first 1,000 bytes in the query's `keyFormat` or `valueFormat`; ignored when
///   sending
public record Data(
    String text,
    @Nullable Encoding encoding,
    @Nullable String schemaId,
    @Nullable String message,
    @Nullable Integer bytes,
    @Nullable Boolean truncated,
    @Nullable String stored,
    @Nullable String problem,
    @Nullable String formatted) {

  /// The mapping between the text and the bytes.
  public enum Encoding {
    TEXT,
    BASE64,
    /// JSON, which a schema of the registry converts.
    SCHEMA
  }

  /// Whether it has a schema, but was too large to decode.
  boolean isUndecoded() {
    return encoding == Encoding.BASE64 && schemaId != null;
  }

  Data truncatedTo(int length) {
    if (text.length() <= length) {
      return stored == null || stored.length() <= length
          ? this
          : new Data(text, encoding, schemaId, message, bytes, truncated, null, problem, formatted);
    }
    int end = Character.isLowSurrogate(text.charAt(length)) ? length - 1 : length;
    return new Data(
        text.substring(0, end), encoding, schemaId, message, bytes, true, null, problem, formatted);
  }

  Data withStored(String base64) {
    return new Data(
        text, encoding, schemaId, message, bytes, truncated, base64, problem, formatted);
  }

  Data withFormatted(String shown) {
    return new Data(text, encoding, schemaId, message, bytes, truncated, stored, null, shown);
  }
}
