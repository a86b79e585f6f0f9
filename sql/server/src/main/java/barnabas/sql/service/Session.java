package barnabas.sql.service;

import java.util.Map;
import java.util.TreeMap;

/// What SET and DEFINE change. Owned by one request or connection.
public final class Session {
  private final Caller caller;
  private final Map<String, String> properties = new TreeMap<>();
  private final Map<String, String> variables = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  public Session(Caller caller) {
    this.caller = caller;
  }

  public Caller caller() {
    return caller;
  }

  /// Such as `auto.offset.reset`, with or without `ksql.streams.` in front. May be changed.
  public Map<String, String> properties() {
    return properties;
  }

  /// For `${name}` in a statement. May be changed.
  public Map<String, String> variables() {
    return variables;
  }
}
