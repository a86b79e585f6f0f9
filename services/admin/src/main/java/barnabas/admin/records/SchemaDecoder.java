package barnabas.admin.records;

import barnabas.record.Record;
import org.jspecify.annotations.Nullable;

/// Converts keys and values that name a schema to JSON, with the caller's access to the registry.
public interface SchemaDecoder {
  /// Null if the key or value names no schema, or can't be decoded.
  @Nullable String json(String topic, Record record, boolean key);
}
