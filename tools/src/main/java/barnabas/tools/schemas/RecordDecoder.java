package barnabas.tools.schemas;

import barnabas.admin.records.SchemaDecoder;
import barnabas.admin.records.SchemaFraming;
import barnabas.record.Record;
import barnabas.schemas.format.InvalidPayloadException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.WireFormat;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts keys and values that name a schema to JSON. It contacts the registry, and loads a
/// format's libraries, only when a record needs them. Owned by the consumer's loop.
public final class RecordDecoder implements SchemaDecoder {
  private static final int WARNINGS_MAX = 5;

  private final String command;
  private final RegistryOptions where;
  private final ConnectionOptions connecting;
  private final Terminal terminal;
  private final Set<String> warned = new HashSet<>();
  private @Nullable SchemaLookup lookup;

  /// A key or value as JSON.
  ///
  /// @param schemaId a number, or a GUID
  public record Decoded(Object schemaId, String json) {}

  public RecordDecoder(
      String command, RegistryOptions where, ConnectionOptions connecting, Terminal terminal) {
    this.command = command;
    this.where = where;
    this.connecting = connecting;
    this.terminal = terminal;
  }

  /// Null if the key names no schema, or can't be decoded.
  public @Nullable Decoded key(String topic, Record record) {
    return decode(topic, record, true);
  }

  /// Null if the value names no schema, or can't be decoded.
  public @Nullable Decoded value(String topic, Record record) {
    return decode(topic, record, false);
  }

  @Override
  public @Nullable String json(String topic, Record record, boolean key) {
    return decode(topic, record, key) instanceof Decoded decoded ? decoded.json : null;
  }

  /// Whether a record was not decoded because the registry failed or refused access.
  public boolean hasRegistryFailed() {
    return lookup != null && lookup.hasFailed();
  }

  private @Nullable Decoded decode(String topic, Record record, boolean key) {
    WireFormat wire = SchemaFraming.read(record, key);
    if (wire == null) {
      return null;
    }
    if (lookup == null) {
      lookup =
          new SchemaLookup(
              () -> where.connect(connecting), problem -> warn(problem, problem), System::nanoTime);
    }
    ParsedSchema schema = lookup.find(wire.id(), SchemaFraming.subject(topic, key));
    if (schema == null) {
      return null;
    }
    try {
      String json = wire.codecIn(schema).toJson(wire.payload());
      return new Decoded(SchemaFraming.shown(wire.id()), json);
    } catch (InvalidPayloadException e) {
      String problem = "a record does not match the schema with " + wire.id();
      warn(problem, problem + " (" + e.getMessage() + ")");
      return null;
    }
  }

  /// @param kind the same for warnings that would repeat each other
  private void warn(String kind, String problem) {
    if (warned.size() < WARNINGS_MAX && warned.add(kind)) {
      terminal.out().flush();
      terminal.message(command + ": " + problem + "; such records are printed as they are");
    }
  }
}
