package barnabas.admin.security;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.ToolFailure;
import barnabas.auth.Scram;
import barnabas.auth.Secret;
import barnabas.client.UserAdmin;
import barnabas.client.UserAdmin.Credential;
import barnabas.metadata.acl.Subjects;
import barnabas.sockets.HostRandomness;
import java.util.List;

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
    for (Scram scram : Scram.values()) {
      byte[] salt = Scram.salt(new HostRandomness());
      byte[] salted = scram.saltedPassword(password, salt, iterations);
      var credential = new Credential(user, scram, iterations);
      admin.<Credential>change(
          (one, reply) -> new UserAdmin(one).set(credential, salt, salted, reply));
    }
  }

  public static List<Credential> existing(BlockingAdmin admin, String user) {
    List<Credential> own =
        credentials(admin).stream().filter(one -> one.user().equals(user)).toList();
    if (own.isEmpty()) {
      throw new ToolFailure("there is no user " + user + "; './barnabas users list' shows them");
    }
    return own;
  }

  public static List<Credential> credentials(BlockingAdmin admin) {
    return admin.ask((one, reply) -> new UserAdmin(one).list(reply));
  }
}
