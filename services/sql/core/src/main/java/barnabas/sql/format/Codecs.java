package barnabas.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.sql.type.Field;
import barnabas.sql.type.Language;
import barnabas.sql.type.SqlRefusal;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates the [Codec] for each format but those of [SchemaCodec].
public final class Codecs {
  private Codecs() {}

  /// Several columns in JSON are always wrapped.
  ///
  /// @throws SqlRefusal if the format is unknown, or can't hold these columns
  public static Codec of(Format format, List<Field> columns) {
    return of(format, columns, Language.NEWEST, false);
  }

  /// As [#of(Format, List)], for one part of the records of a stream or table.
  ///
  /// @param key whether it is for keys, or else for values
  public static Codec of(Format format, List<Field> columns, Language language, boolean key) {
    Codec none = new NoColumns(key ? null : format.name().equals("JSON") ? "{}" : "");
    return switch (format.name()) {
      case "JSON" ->
          columns.isEmpty()
              ? none
              : new JsonCodec(
                  columns,
                  format.wrapped(),
                  language.isAtLeast(Language.V6)
                      ? JsonReader.Rules.DECLARED
                      : JsonReader.Rules.TRUNCATING);
      case "CONNECT_JSON", "DEBEZIUM_JSON" ->
          key && columns.isEmpty()
              ? none
              : new EnvelopeCodec(columns, format.wrapped(), key, language);
      case "DELIMITED" -> columns.isEmpty() ? none : new DelimitedCodec(columns, format, language);
      case "KAFKA" ->
          columns.isEmpty() ? none : new KafkaCodec(columns, key || language == Language.V1);
      case "NONE" -> {
        if (!columns.isEmpty()) {
          throw Scalars.cannotHold("NONE", columns.getFirst(), "It supports no columns.");
        }
        yield none;
      }
      default ->
          throw SqlRefusal.invalid(
              "Unknown format: "
                  + format.name()
                  + ". Supported formats are AVRO, CONNECT_JSON, DEBEZIUM_AVRO, DEBEZIUM_JSON,"
                  + " DELIMITED, JSON, JSON_SR, KAFKA, NONE, PROTOBUF and PROTOBUF_NOSR.");
    };
  }

  /// For the columns of [SchemaInference]: see [InferredValues].
  public static Codec ofGuessedJson(List<Field> columns) {
    return new JsonCodec(columns, true, JsonReader.Rules.GUESSED);
  }

  /// The codec for a key or value without columns.
  ///
  /// @param text the constant to write. A record's value is never null, because that would be a
  ///   tombstone
  private record NoColumns(@Nullable String text) implements Codec {
    @Override
    public @Nullable Object[] read(ByteBuffer bytes) {
      return new Object[0];
    }

    @Override
    public @Nullable ByteBuffer write(@Nullable Object[] values) {
      return text == null ? null : UTF_8.encode(text);
    }
  }
}
