package barnabas.tables.writer;

import barnabas.schemas.format.WireFormat;
import barnabas.tables.columns.RecordReader;
import barnabas.tables.files.PinnedTable;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Blocks a table that compares the bytes of keys when the schema id in these bytes changes, since
/// each key would get a second row. Owned by the thread of one round.
final class KeySchemaIds {
  private static final String PROPERTY = "barnabas.key-schema";

  private final PinnedTable table;
  private final RecordReader reader;
  private final Losses losses;

  /// Of the table's first key with an id.
  private @Nullable String firstId;

  /// Null until it is needed. Without a subject, a key only looks like an id, as a long does.
  private @Nullable Boolean hasSubject;

  KeySchemaIds(PinnedTable table, RecordReader reader, Losses losses) {
    this.table = table;
    this.reader = reader;
    this.losses = losses;
    firstId = table.jsonProperty(PROPERTY, String.class);
  }

  /// @throws Blocked at each further id, until an operator has accepted it
  void requireSame(ByteBuffer key) {
    if (!(WireFormat.read(key.duplicate(), null) instanceof WireFormat framed)) {
      return;
    }
    String id = framed.id().toString();
    if (firstId == null) {
      firstId = id;
      table.setWithNextCommit(PROPERTY, id);
    } else if (!firstId.equals(id) && hasSubject()) {
      losses.blockUnlessEverAccepted(
          "key " + id,
          "a key has the schema with %s, and earlier keys have %s; resuming gives a key a row for each schema, since the bytes differ"
              .formatted(id, firstId));
    }
  }

  private boolean hasSubject() {
    if (hasSubject == null) {
      hasSubject = reader.hasSubject(true);
    }
    return hasSubject;
  }
}
