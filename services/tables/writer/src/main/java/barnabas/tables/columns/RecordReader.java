package barnabas.tables.columns;

import static java.util.Objects.requireNonNull;

import barnabas.admin.records.SchemaFraming;
import barnabas.auth.Bytes;
import barnabas.record.Record;
import barnabas.schemas.client.RegistryClient;
import barnabas.schemas.client.RegistryEndpoint;
import barnabas.schemas.client.RegistryException;
import barnabas.schemas.data.DataOption;
import barnabas.schemas.data.DataReader;
import barnabas.schemas.format.WireFormat;
import barnabas.sql.format.Envelope;
import barnabas.sql.format.SchemaCodec;
import java.nio.ByteBuffer;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/// Decodes a topic's keys and values: by their schema ids, by the schemas in Connect's JSON, or by
/// a list of columns. It must run within a [ReadReport], and throws `RegistryException` if the
/// registry is at fault. Owned by one thread.
public final class RecordReader {
  private static final int ENVELOPES_MAX = 16;

  private final String topic;
  private final @Nullable RegistryClient registry;
  private final @Nullable DataReader schemas;
  private final @Nullable Schema columns;
  private final JsonValues plain;
  private final Map<ByteBuffer, Schema> envelopes = new HashMap<>();

  /// @param endpoint null without a registry
  /// @param jsonColumns empty if the values name their schemas
  /// @param unit of a number for a TIMESTAMP among those columns
  public RecordReader(
      String topic, @Nullable RegistryEndpoint endpoint, String jsonColumns, ChronoUnit unit) {
    plain = new JsonValues(true, unit);
    Set<DataOption> options = EnumSet.copyOf(SchemaCodec.OPTIONS);
    options.add(DataOption.REPORT_LOSSES);
    this.topic = topic;
    registry = endpoint == null ? null : new RegistryClient(endpoint);
    schemas = registry == null ? null : new DataReader(registry, options, true);
    columns = jsonColumns.isEmpty() ? null : ColumnLists.parse(jsonColumns);
  }

  /// The bytes as they are.
  public static Datum bytes(ByteBuffer value) {
    return new Datum(Schema.BYTES_SCHEMA, Bytes.copy(value));
  }

  /// Such as `id 7`.
  public static String schemaId(Record record, boolean key) {
    ByteBuffer bytes = key ? record.key() : record.value();
    return bytes != null
            && WireFormat.read(bytes, SchemaFraming.header(record, key))
                instanceof WireFormat framed
        ? framed.id().toString()
        : "no id";
  }

  /// Whether a value that may look like plain JSON has a schema: in Connect's envelope, or by an id
  /// in a header.
  public static boolean namesSchema(Record record) {
    ByteBuffer value = requireNonNull(record.value());
    return Envelope.of(value) != null || SchemaFraming.header(record, false) != null;
  }

  public boolean hasSubject(boolean key) {
    return registry != null
        && registry.version(SchemaFraming.subject(topic, key), "latest") != null;
  }

  /// Null if it names no schema.
  public @Nullable Datum read(Record record, boolean key) {
    ByteBuffer bytes = requireNonNull(key ? record.key() : record.value());
    ByteBuffer header = SchemaFraming.header(record, key);
    if (columns != null && !key) {
      return plain.read(columns, bytes);
    } else if (WireFormat.read(bytes, header) != null) {
      if (schemas == null) {
        throw new RegistryException(
            0,
            0,
            "the broker has no schema registry; set schema.registry.url in the file of iceberg.client.config, or iceberg.value.format=bytes",
            null);
      }
      var read = schemas.read(null, bytes, header, SchemaFraming.subject(topic, key));
      return new Datum(read.schema(), read.value());
    }
    return Envelope.of(bytes) instanceof Envelope envelope
            && schemaOf(envelope) instanceof Schema schema
        ? JsonValues.CONNECT.read(schema, envelope.payload())
        : null;
  }

  private @Nullable Schema schemaOf(Envelope envelope) {
    Schema known = envelopes.get(envelope.schema());
    if (known == null && envelope.connectSchema() instanceof Schema parsed) {
      if (envelopes.size() >= ENVELOPES_MAX) {
        envelopes.clear();
      }
      envelopes.put(ByteBuffer.wrap(Bytes.copy(envelope.schema())), parsed);
      return parsed;
    }
    return known;
  }
}
