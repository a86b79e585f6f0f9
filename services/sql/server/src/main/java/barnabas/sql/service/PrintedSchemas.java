package barnabas.sql.service;

import barnabas.application.Received;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.RecordDecoder;
import barnabas.schemas.format.SchemaId;
import barnabas.sql.expression.Records;
import barnabas.sql.format.Registry;
import barnabas.sql.type.SqlRefusal;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The schemas that the caller of one PRINT may read. Owned by the query's thread.
final class PrintedSchemas implements RecordDecoder.Schemas {
  /// Further ids are not looked up: they are probably parts of numbers.
  private static final int IDS_MAX = 1_000;

  private final Subjects subjects;
  private final Map<SchemaId, Optional<ParsedSchema>> known = new HashMap<>();

  PrintedSchemas(Subjects subjects) {
    this.subjects = subjects;
  }

  /// @return null if the bytes must be shown as they are
  @Nullable String json(Received record, boolean key) {
    ByteBuffer bytes = key ? record.key() : record.value();
    String subject = Registry.subject(record.partition().topic(), key);
    return new RecordDecoder(this).decode(subject, bytes, Records.schemaHeader(record, key))
            instanceof RecordDecoder.Decoded decoded
        ? decoded.json()
        : null;
  }

  @Override
  public @Nullable ParsedSchema find(SchemaId id, String subject) {
    return subjects.registry().exists() && (known.size() < IDS_MAX || known.containsKey(id))
        ? known.computeIfAbsent(id, _ -> fetch(id, subject)).orElse(null)
        : null;
  }

  private Optional<ParsedSchema> fetch(SchemaId id, String subject) {
    try {
      return Optional.of(subjects.readable(id, subject));
    } catch (SqlRefusal _) {
      return Optional.empty();
    }
  }
}
