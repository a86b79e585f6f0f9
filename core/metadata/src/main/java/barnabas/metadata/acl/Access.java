package barnabas.metadata.acl;

import org.jspecify.annotations.Nullable;

/// An authorization decision, with its reason.
///
/// @param acl the ACL that decided, if any
public record Access(Reason reason, @Nullable Acl acl) {

  public boolean allowed() {
    return isExplicit() || reason == Reason.NO_ACL_FOUND;
  }

  /// Whether it is allowed, and not merely because the resource has no ACLs.
  public boolean isExplicit() {
    return reason == Reason.SUPER_USER || reason == Reason.ALLOWED_BY_ACL;
  }

  /// The reason as text, for operators. It is not sent to clients.
  public String explanation() {
    return switch (reason) {
      case SUPER_USER -> "the principal is in super.users";
      case DENIED_BY_ACL -> "an ACL denies it: " + acl;
      case NEEDS_CLUSTER_ALTER -> "reading this topic also needs ALTER on the cluster";
      case ALLOWED_BY_ACL -> "an ACL allows it: " + acl;
      case NO_ACL_FOUND -> "the resource has no ACL, and allow.everyone.if.no.acl.found is true";
      case NOT_ALLOWED -> "no ACL allows it";
    };
  }

  /// The authorization rules, in order of precedence.
  public enum Reason {
    SUPER_USER,
    DENIED_BY_ACL,
    NEEDS_CLUSTER_ALTER,
    ALLOWED_BY_ACL,
    NO_ACL_FOUND,
    NOT_ALLOWED
  }
}
