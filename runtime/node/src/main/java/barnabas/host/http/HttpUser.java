package barnabas.host.http;

import barnabas.auth.UserIdentity;
import barnabas.broker.HttpAccess;
import barnabas.broker.HttpAccess.Permissions;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.world.Network.Address;
import org.jspecify.annotations.Nullable;

/// The sender of an HTTP request, with its permissions when the request began. An `api` is a name
/// in the audit log.
///
/// @param access null without authentication
public record HttpUser(
    Address from, UserIdentity identity, Permissions permissions, @Nullable HttpAccess access) {

  /// Such as `User:alice`.
  public String principal() {
    return identity.principal().toString();
  }

  /// Checks a permission, and audits a refusal.
  public boolean allows(String api, Operation operation, Resource resource) {
    boolean allowed = permissions.allow(operation, resource);
    if (!allowed) {
      refused(api, operation, resource);
    }
    return allowed;
  }

  /// Audits that a permission is missing.
  public void refused(String api, Operation operation, Resource resource) {
    if (access != null) {
      access.refused(from, identity, api, operation, resource);
    }
  }

  /// Audits a change, if there is authentication.
  public void changed(String api, String change) {
    if (access != null) {
      access.administered(from, principal(), api, change);
    }
  }
}
