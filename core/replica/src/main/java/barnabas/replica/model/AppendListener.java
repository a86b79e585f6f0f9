package barnabas.replica.model;

/// Receives the result of an append. Called once per append on the partition's loop, possibly
/// before the append call returns.
public interface AppendListener {

  /// @param slot the caller's number for the append
  void appended(int slot, AppendAnswer answer);

  /// Whether an append has no result yet. Checked after an unexpected exception.
  boolean awaits(int slot);
}
