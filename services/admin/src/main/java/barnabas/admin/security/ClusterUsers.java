package barnabas.admin.security;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.auth.Scram;
import barnabas.auth.Secret;
import barnabas.client.UserAdmin;
import barnabas.client.UserAdmin.Credential;
import barnabas.metadata.acl.AccessPolicy;
import barnabas.metadata.acl.Acl;
import barnabas.metadata.acl.Permission;
import barnabas.metadata.acl.Subjects;
import barnabas.sockets.HostRandomness;
import barnabas.wire.ErrorCode;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.stream.Stream;

/// Reads and changes a running cluster's SCRAM users.
public final class ClusterUsers {
  private ClusterUsers() {}

  public static void requireValidName(String user) {
    if (user.isBlank() || user.equals("*") || user.startsWith(Subjects.USER)) {
      throw ToolFailure.usage("'" + user + "' is not a valid user name; give one such as alice");
    }
  }

  /// A request may name a user only once.
  public static void set(BlockingAdmin admin, String user, Secret password, int iterations) {
    for (Scram scram : Stream.of(Scram.values()).sorted(inUseLast(admin)).toList()) {
      byte[] salt = Scram.salt(new HostRandomness());
      byte[] salted = scram.saltedPassword(password, salt, iterations);
      var credential = new Credential(user, scram, iterations);
      admin.<Credential>change(
          (one, reply) -> new UserAdmin(one).set(credential, salt, salted, reply));
    }
  }

  /// Removes a user's passwords, and first its ALLOW ACLs, which a later user of that name would
  /// inherit. A DENY ACL stays, since the name may still authenticate by other means.
  ///
  /// @return the removed ACLs
  public static List<Acl> remove(BlockingAdmin admin, String user, boolean keepsAcls) {
    List<Credential> credentials = existing(admin, user);
    List<Acl> allowed = keepsAcls ? List.of() : allowing(admin, Subjects.USER + user);
    if (!allowed.isEmpty() && admin.authenticatesAs(user)) {
      // Either removal would end this client's right to make the other.
      throw new ToolFailure(
          user + " can't remove both itself and its ACLs; use another user, or give --keep-acls");
    }
    if (!admin.isDryRun()) {
      new ClusterAcls(admin).remove(allowed);
    }
    for (Credential credential : credentials) {
      admin.<Credential>apply((one, reply) -> new UserAdmin(one).delete(credential, reply));
    }
    return allowed;
  }

  private static List<Acl> allowing(BlockingAdmin admin, String principal) {
    SortedSet<Acl> all;
    try {
      all = new ClusterAcls(admin).all();
    } catch (ToolFailure refusal) {
      if (refusal.code() != ErrorCode.SECURITY_DISABLED) {
        throw refusal;
      }
      return List.of();
    }
    List<Acl> own =
        all.stream()
            .filter(
                acl -> acl.principal().equals(principal) && acl.permission() == Permission.ALLOW)
            .toList();
    own.forEach(all::remove);
    List<String> opened =
        own.stream()
            .map(Acl::pattern)
            .filter(pattern -> all.stream().noneMatch(acl -> acl.pattern().equals(pattern)))
            .map(String::valueOf)
            .distinct()
            .toList();
    if (!opened.isEmpty()
        && new ClusterAcls(admin).policy() instanceof AccessPolicy policy
        && policy.allowsWithoutAcls()) {
      throw new ToolFailure(
          "allow.everyone.if.no.acl.found is true, so without the ACLs of %s, everyone could use %s; add other ACLs there first, or give --keep-acls"
              .formatted(principal, String.join(", ", opened)));
    }
    return own;
  }

  /// A user's credentials, in the order in which to delete them.
  public static List<Credential> existing(BlockingAdmin admin, String user) {
    List<Credential> own =
        credentials(admin).stream()
            .filter(one -> one.user().equals(user))
            .sorted(Comparator.comparing(Credential::scram, inUseLast(admin)))
            .toList();
    if (own.isEmpty()) {
      throw new ToolFailure("there is no user " + user + "; './barnabas users list' shows them");
    }
    return own;
  }

  public static List<Credential> credentials(BlockingAdmin admin) {
    return admin.ask((one, reply) -> new UserAdmin(one).list(reply));
  }

  /// A broker closes the connections of a credential that changes, which may be the caller's own.
  /// PLAIN uses the credential of SHA-512.
  private static Comparator<Scram> inUseLast(BlockingAdmin admin) {
    Scram used = Objects.requireNonNullElse(admin.scram(), Scram.SHA_512);
    return Comparator.comparing(used::equals);
  }
}
