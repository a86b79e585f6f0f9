package barnabas.broker.session;

import barnabas.world.Loop;

/// A hook between sessions and request handlers, by which tests inject faults.
public interface Interception {

  /// Nobody does.
  Interception NONE = (loop, handlers) -> handlers;

  /// What requests are handed to in place of `handlers`, which it may hand them on to.
  ///
  /// @param loop where the requests come, and where it is called
  Requests before(Loop loop, Requests handlers);
}
