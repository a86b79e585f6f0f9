package barnabas.tools.schemas;

import static java.net.HttpURLConnection.HTTP_FORBIDDEN;

import barnabas.admin.text.ToolFailure;
import barnabas.schemas.client.RegistryException;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaId;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Fetches the schemas that records name, with a bounded number of requests. It remembers unknown
/// ids and a failed registry for a while. Binary data may seem to have another id in each record,
/// so after several unknown ids it fetches the list of all, and asks only for those. Owned by its
/// [CommandSchemas].
final class SchemaLookup {
  /// Well below a group's session timeout, since the consumer's loop waits meanwhile.
  private static final long WAIT_MS_MAX = 10_000;

  private static final long RETRY_NANOS = 30_000_000_000L;
  private static final int UNKNOWN_MAX = 16;
  private static final int SCHEMAS_MAX = 1_000;

  private final Supplier<Registry> connect;
  private final Consumer<String> warn;
  private final LongSupplier nanos;
  private final Map<Key, ParsedSchema> schemas = new HashMap<>();
  private final Set<Key> unknown = new HashSet<>();

  /// The registry's ids and GUIDs, as [SchemaId] prints them.
  private @Nullable Set<String> listed;

  private @Nullable Registry registry;
  private long retryNanos;
  private boolean suspended;

  private record Key(SchemaId id, String subject) {}

  SchemaLookup(Supplier<Registry> connect, Consumer<String> warn, LongSupplier nanos) {
    this.connect = connect;
    this.warn = warn;
    this.nanos = nanos;
    this.retryNanos = nanos.getAsLong() + RETRY_NANOS;
  }

  /// Null if the schema is not available.
  @Nullable ParsedSchema find(SchemaId id, String subject) {
    var key = new Key(id, subject);
    ParsedSchema known = schemas.get(key);
    if (known != null) {
      return known;
    }
    if (nanos.getAsLong() - retryNanos >= 0) {
      retryNanos = nanos.getAsLong() + RETRY_NANOS;
      suspended = false;
      listed = null;
      unknown.clear();
    }
    try {
      return suspended || unknown.contains(key) ? null : fetch(key);
    } catch (ToolFailure failure) {
      // The next attempt may find another broker's registry.
      registry = null;
      suspended = true;
      retryNanos = nanos.getAsLong() + RETRY_NANOS;
      warn.accept("a record seems to name a schema, but " + failure.getMessage());
      return null;
    }
  }

  private @Nullable ParsedSchema fetch(Key key) {
    Registry open = registry == null ? TimeLimit.call(WAIT_MS_MAX, connect) : registry;
    registry = open;
    if (listed == null && unknown.size() >= UNKNOWN_MAX) {
      listed = TimeLimit.call(WAIT_MS_MAX, () -> ids(open));
    }
    if (listed != null && !listed.contains(key.id().toString())) {
      return null;
    }
    try {
      ParsedSchema schema =
          TimeLimit.call(WAIT_MS_MAX, () -> open.client().schema(key.id(), key.subject()));
      if (schemas.size() == SCHEMAS_MAX) {
        schemas.clear();
      }
      schemas.put(key, schema);
      return schema;
    } catch (RegistryException e) {
      if (Registry.isAbsent(e)) {
        warn.accept("the registry has no schema with " + key.id());
      } else if (e.status() == HTTP_FORBIDDEN) {
        warn.accept("the schema with " + key.id() + " can't be read: " + e.getMessage());
      } else {
        throw open.failure(e);
      }
    } catch (InvalidSchemaException e) {
      warn.accept("the schema with " + key.id() + " is invalid: " + e.getMessage());
    }
    unknown.add(key);
    return null;
  }

  private static Set<String> ids(Registry registry) {
    Set<String> ids = new HashSet<>();
    for (JsonNode each : registry.list("/schemas?deleted=true", "")) {
      ids.add("id " + each.path("id").asInt());
      ids.add("GUID " + each.path("guid").asText());
    }
    return ids;
  }
}
