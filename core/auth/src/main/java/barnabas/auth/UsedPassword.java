package barnabas.auth;

/// The password with which a client has logged in. Its connection lasts only as long as a new login
/// with that password would succeed.
public sealed interface UsedPassword {

  boolean isValid(ScramUsers users, ListenerSecurity listener);

  /// A password in the cluster's metadata.
  record Stored(String user, ScramCredential credential) implements UsedPassword {
    @Override
    public boolean isValid(ScramUsers users, ListenerSecurity listener) {
      return credential.equals(users.find(user, credential.scram()));
    }
  }

  /// A password in the listener's JAAS settings.
  record Configured(String user, Secret password) implements UsedPassword {
    @Override
    public boolean isValid(ScramUsers users, ListenerSecurity listener) {
      return listener.offer(PlainServer.NAME) instanceof ListenerSecurity.EnabledMechanism offer
          && offer.mechanism() instanceof PlainServer plain
          && password.equals(plain.passwords().get(user));
    }
  }
}
