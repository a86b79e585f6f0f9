package barnabas.tables.catalog;

import barnabas.admin.text.ToolFailure;

/// The topic config that declares the columns of JSON records, and the writer's refusal of a value.
///
/// Only the writer can parse the value, so a command learns of a refusal from the [TableStatus],
/// and then restores the earlier configs. The stored status has no field for the kind of a failure:
/// a refusal is recognized by a reason that begins with the config's name. The writer and the
/// command both use this class. Otherwise a reworded message could go unrecognized, and the topic
/// would keep columns that never work.
public final class JsonColumns {
  public static final String CONFIG = "iceberg.json.columns";

  private JsonColumns() {}

  /// The failure that the writer throws for a value that it can't use.
  public static ToolFailure refusal(String problem) {
    return new ToolFailure(CONFIG + ": " + problem);
  }

  /// Whether a status reports a [#refusal].
  public static boolean areRefusedIn(TableStatus status) {
    return status.reason().startsWith(CONFIG);
  }
}
