package barnabas.auth;

import org.jspecify.annotations.Nullable;

/// The SCRAM credentials that a server knows at one moment. Immutable, so any thread may ask.
public interface ScramUsers {

  /// Null if the user has none for that mechanism.
  @Nullable ScramCredential find(String user, Scram scram);

  /// Somebody's credential, always the same, which those of unknown users are made to look like.
  /// Null if nobody has one for that mechanism.
  @Nullable ScramCredential sample(Scram scram);

  /// What the salts of unknown users follow from: not empty, and the same on all nodes, for ever.
  Secret decoyKey();

  /// If not, clients are neither accepted nor refused, but have to try again.
  default boolean areKnown() {
    return true;
  }

  /// These users and one more credential, which takes precedence: a node's own.
  default ScramUsers with(String name, ScramCredential credential) {
    ScramUsers others = this;
    return new ScramUsers() {
      @Override
      public @Nullable ScramCredential find(String user, Scram scram) {
        return user.equals(name) && scram == credential.scram()
            ? credential
            : others.find(user, scram);
      }

      @Override
      public @Nullable ScramCredential sample(Scram scram) {
        ScramCredential sample = others.sample(scram);
        return sample == null ? find(name, scram) : sample;
      }

      @Override
      public Secret decoyKey() {
        return others.decoyKey();
      }
    };
  }

  /// No users, and so nothing to hide.
  static ScramUsers none() {
    return empty(true);
  }

  /// For a node whose metadata may still have passwords that were changed while it was down.
  static ScramUsers unknown() {
    return empty(false);
  }

  private static ScramUsers empty(boolean known) {
    return new ScramUsers() {
      @Override
      public boolean areKnown() {
        return known;
      }

      @Override
      public @Nullable ScramCredential find(String user, Scram scram) {
        return null;
      }

      @Override
      public @Nullable ScramCredential sample(Scram scram) {
        return null;
      }

      @Override
      public Secret decoyKey() {
        return Secret.of("none");
      }
    };
  }
}
