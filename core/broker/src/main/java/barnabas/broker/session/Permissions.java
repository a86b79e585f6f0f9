package barnabas.broker.session;

import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;

/// The permissions of a request's client: the [RequestContext] itself on its loop, or a snapshot on
/// the worker thread of [LargeRequests].
public interface Permissions {
  /// Whether the client may do this; a denial is audited. Every handler calls it before it acts or
  /// reveals whether the resource exists.
  boolean allows(Operation operation, Resource resource);

  /// The same where a no is no refusal: a list gets shorter, or another right will do.
  boolean may(Operation operation, Resource resource);
}
