package barnabas.tools.schemas;

import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.RecordDecoder;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.WireFormat;
import barnabas.tools.connection.ConnectionOptions;
import barnabas.tools.output.Terminal;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A command's access to the registry, which warns of records that can't be decoded. It contacts
/// the registry only when a record needs it. Owned by the consumer's loop.
public final class CommandSchemas implements RecordDecoder.Schemas {
  private static final int WARNINGS_MAX = 5;

  private final String command;
  private final RegistryOptions where;
  private final ConnectionOptions connecting;
  private final Terminal terminal;
  private final Set<String> warned = new HashSet<>();
  private @Nullable SchemaLookup lookup;
  private volatile boolean hasFailed;

  public CommandSchemas(
      String command, RegistryOptions where, ConnectionOptions connecting, Terminal terminal) {
    this.command = command;
    this.where = where;
    this.connecting = connecting;
    this.terminal = terminal;
  }

  /// Whether a record that names a schema was not decoded.
  public boolean hasFailed() {
    return hasFailed;
  }

  @Override
  public @Nullable ParsedSchema find(SchemaId id, String subject) {
    if (lookup == null) {
      lookup =
          new SchemaLookup(
              () -> where.connect(connecting), problem -> warn(problem, problem), System::nanoTime);
    }
    ParsedSchema schema = lookup.find(id, subject);
    if (schema == null) {
      hasFailed = true;
    }
    return schema;
  }

  @Override
  public RecordDecoder.Result convert(WireFormat wire, ParsedSchema schema) {
    RecordDecoder.Result result = RecordDecoder.Schemas.super.convert(wire, schema);
    if (result instanceof RecordDecoder.Invalid invalid) {
      hasFailed = true;
      String problem = "a record does not match the schema with " + invalid.id();
      warn(problem, problem + " (" + invalid.cause().getMessage() + ")");
    }
    return result;
  }

  /// @param kind the same for warnings that would repeat each other
  private void warn(String kind, String problem) {
    if (warned.size() < WARNINGS_MAX && warned.add(kind)) {
      terminal.out().flush();
      terminal.message(command + ": " + problem + "; such records are printed as they are");
    }
  }
}
