package barnabas.console.records;

import barnabas.host.http.HttpUser;
import barnabas.http.HttpError;
import barnabas.schemas.format.InvalidSchemaException;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.RecordDecoder;
import barnabas.schemas.format.SchemaId;
import barnabas.schemas.format.WireFormat;
import barnabas.schemas.rest.SchemaAccess;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The schemas that a user of the console may read. Owned by one request.
public final class UserSchemas implements RecordDecoder.Schemas {
  /// Binary data can look like any id, and an unknown one costs a read of the registry's topic.
  private static final int FAILED_LOOKUPS_MAX = 20;

  private static final int SCHEMAS_MAX = 1_000;

  private final SchemaAccess registry;
  private final HttpUser caller;
  private final RecordMemory memory;
  private final Map<Key, String> problems = new HashMap<>();

  /// Only the registry's bounded cache keeps them on the heap.
  private final Map<Key, WeakReference<ParsedSchema>> schemas = new HashMap<>();

  private record Key(SchemaId id, String subject) {}

  public UserSchemas(SchemaAccess registry, HttpUser caller, RecordMemory memory) {
    this.registry = registry;
    this.caller = caller;
    this.memory = memory;
  }

  @Override
  public @Nullable ParsedSchema find(SchemaId id, String subject) {
    var key = new Key(id, subject);
    WeakReference<ParsedSchema> known = schemas.get(key);
    ParsedSchema schema = known == null ? null : known.get();
    if (schema != null || problems.containsKey(key)) {
      return schema;
    }
    boolean latest = problems.size() < FAILED_LOOKUPS_MAX;
    try {
      schema = registry.schema(caller, id, subject, latest);
      if (schemas.size() == SCHEMAS_MAX) {
        schemas.clear();
      }
      schemas.put(key, new WeakReference<>(schema));
      return schema;
    } catch (HttpError | InvalidSchemaException e) {
      if (e instanceof HttpError refusal && refusal.status() >= 500) {
        throw e;
      } else if (latest) {
        problems.put(key, String.valueOf(e.getMessage()));
      }
      return null;
    }
  }

  @Override
  public RecordDecoder.Result convert(WireFormat wire, ParsedSchema schema) {
    return memory.convert(limits -> RecordDecoder.convert(wire, schema, limits));
  }

  /// Why a schema was not found.
  String problem(SchemaId id, String subject) {
    return problems.getOrDefault(new Key(id, subject), "it is not available");
  }
}
