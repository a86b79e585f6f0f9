package barnabas.sql.service;

import java.util.Map;
import java.util.TreeMap;

/// A client's session: its caller, and the properties and variables changed by SET and DEFINE.
/// Owned by one request or connection.
public final class Session {
  private final Caller caller;
  private final Map<String, String> properties = new TreeMap<>();
  private final Map<String, String> variables = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private final Runnable cancellation;

  public Session(Caller caller) {
    this(caller, () -> {});
  }

  /// @param cancellation throws once the running statement is to end
  public Session(Caller caller, Runnable cancellation) {
    this.caller = caller;
    this.cancellation = cancellation;
  }

  void checkCancelled() {
    cancellation.run();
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
