package barnabas.schemas.data;

import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.client.RegistryException;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.PayloadCodec;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.SchemaType;
import barnabas.schemas.format.WireFormat;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.nio.ByteBuffer;
import java.util.Set;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.jspecify.annotations.Nullable;

/// Reads keys and values with the schemas that they name. Thread-safe.
public final class DataReader {
  private static final int CACHED_MAX = 1_000;
  private static final int SCHEMA_NOT_FOUND = 40403;

  private final RegistryClient registry;
  private final Set<DataOption> options;
  private final boolean quotesSchemas;
  private final Cache<RecordType, DataCodec> codecs =
      Caffeine.newBuilder().maximumSize(CACHED_MAX).executor(Runnable::run).build();

  private record RecordType(SchemaId id, String subject, @Nullable String name) {}

  /// @param quotesSchemas whether an error may name a schema's fields. A record can name any
  ///   schema, also one that those who see the error may not read.
  public DataReader(RegistryClient registry, Set<DataOption> options, boolean quotesSchemas) {
    this.quotesSchemas = quotesSchemas;
    this.registry = registry;
    this.options = options;
  }

  /// @param type null for any
  /// @param header the value of the record's header with a schema id, if it has one
  /// @param subject selects the context of the id
  /// @throws InvalidPayloadException if the record is at fault
  /// @throws RegistryException if it is not: the registry is down, or refuses this client
  public SchemaAndValue read(
      @Nullable SchemaType type, ByteBuffer data, @Nullable ByteBuffer header, String subject) {
    WireFormat wire = WireFormat.read(data, header);
    if (wire == null) {
      throw new InvalidPayloadException(
          "", "unknown magic byte: the data does not begin with a schema id");
    }
    try {
      ParsedSchema schema = registry.schema(wire.id(), subject);
      if (type != null && schema.type() != type) {
        throw new InvalidPayloadException(
            "", "the schema with the %s is %s, not %s".formatted(wire.id(), schema.type(), type));
      }
      return read(schema, wire, subject);
    } catch (InvalidSchemaException e) {
      throw fault("the schema with the " + wire.id() + " can't be used", e);
    } catch (RegistryException e) {
      if (e.errorCode() == SCHEMA_NOT_FOUND) {
        throw new InvalidPayloadException("", "the registry has no schema with the " + wire.id());
      }
      throw e;
    }
  }

  private SchemaAndValue read(ParsedSchema schema, WireFormat wire, String subject) {
    try {
      PayloadCodec record = wire.codecIn(schema);
      DataCodec codec =
          codecs.get(
              new RecordType(wire.id(), subject, record.recordName()),
              _ -> DataCodec.of(schema, record, options));
      return new SchemaAndValue(codec.schema(), codec.read(wire.payload()));
    } catch (InvalidPayloadException e) {
      throw fault("the data does not match the schema with the " + wire.id(), e);
    }
  }

  private InvalidPayloadException fault(String problem, RuntimeException cause) {
    return new InvalidPayloadException(
        "", quotesSchemas ? problem + ": " + cause.getMessage() : problem);
  }
}
