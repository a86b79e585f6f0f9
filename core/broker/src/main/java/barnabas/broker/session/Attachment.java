package barnabas.broker.session;

/// State that an API keeps for the lifetime of a connection, such as a fetch session. Owned by the
/// connection's loop.
public interface Attachment {

  /// The connection has closed, or another attachment has replaced this one.
  void detached();

  /// The connection leaves this loop, where this is called. No request is in flight.
  void leave();

  /// The connection has arrived on the loop with this number, where this is called.
  ///
  /// @return whether the attachment continues; if not, it is dropped without [#detached]
  boolean arrive(int loop);
}
