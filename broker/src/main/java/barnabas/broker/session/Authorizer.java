package barnabas.broker.session;

import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;

/// Decides what a client may do. Asked on the loops of all connections, and answers at once.
public interface Authorizer {

  /// Everybody may do everything.
  Authorizer ALLOW_ALL = (request, operation, resource) -> true;

  /// @param request says who asks, and from where
  boolean allows(RequestContext request, Operation operation, Resource resource);
}
