package barnabas.schemas.format;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Converts keys and values that name a schema to JSON, for `consume`, the console, dead letters
/// and SQL's PRINT. Other bytes may look as if they named one, so no failure is an error.
public record RecordDecoder(Schemas schemas) {
  /// Decodes nothing.
  public static final RecordDecoder NONE = new RecordDecoder((_, _) -> null);

  /// One reader's access to a registry.
  public interface Schemas {
    /// Null if the schema is not available to this reader.
    @Nullable ParsedSchema find(SchemaId id, String subject);

    /// For a reader that limits its conversions, or reports those that fail.
    default Result convert(WireFormat wire, ParsedSchema schema) {
      return RecordDecoder.convert(wire, schema, PayloadLimits.WIDEST);
    }
  }

  /// The result for a key or value that seems to name a schema.
  public sealed interface Result {}

  /// @param message see [PayloadCodec#recordName]
  public record Decoded(SchemaId id, @Nullable String message, String json) implements Result {}

  /// Its schema is not available.
  public record Unknown(SchemaId id) implements Result {}

  /// It does not match its schema, or exceeds the limits.
  public record Invalid(SchemaId id, InvalidPayloadException cause) implements Result {}

  /// @param header as for [WireFormat#read]
  /// @return null if the data names no schema
  public @Nullable Result decode(
      String subject, @Nullable ByteBuffer data, @Nullable ByteBuffer header) {
    WireFormat wire = framing(data, header);
    if (wire == null) {
      return null;
    }
    ParsedSchema schema = schemas.find(wire.id(), subject);
    return schema == null ? new Unknown(wire.id()) : schemas.convert(wire, schema);
  }

  /// Splits a key or value that may also be plain data. Null if it names no schema.
  public static @Nullable WireFormat framing(
      @Nullable ByteBuffer data, @Nullable ByteBuffer header) {
    WireFormat wire = data == null ? null : WireFormat.read(data, header);
    // Small numbers in 8 bytes begin with zeros, and ids begin at 1.
    return wire != null && wire.id() instanceof SchemaId.Numeric(int id) && id < 1 ? null : wire;
  }

  public static Result convert(WireFormat wire, ParsedSchema schema, PayloadLimits limits) {
    try {
      PayloadCodec widest = wire.codecIn(schema);
      PayloadCodec codec = limits.equals(PayloadLimits.WIDEST) ? widest : widest.with(limits);
      return new Decoded(wire.id(), codec.recordName(), codec.toJson(wire.payload()));
    } catch (InvalidPayloadException e) {
      return new Invalid(wire.id(), e);
    }
  }
}
