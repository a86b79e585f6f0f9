package barnabas.auth;

import java.util.List;

/// A SCRAM credential that a cluster gets before anybody can log in to create one.
public sealed interface InitialUser {

  String name();

  Scram scram();

  /// May take milliseconds: not for a loop.
  ///
  /// @param freshSalt used unless the user brings a salt
  ScramCredential credential(byte[] freshSalt);

  /// Whether a stored credential has this password. May take milliseconds: not for a loop.
  boolean matches(ScramCredential stored);

  /// Reads lines in the form of `kafka-storage format --add-scram` (KIP-900).
  ///
  /// @throws IllegalArgumentException with the number of the line, and nothing of its text
  static List<InitialUser> parse(String text) {
    return InitialUserLines.parse(text);
  }

  /// One whose keys have yet to be derived.
  record WithPassword(String name, Scram scram, Secret password, int iterations)
      implements InitialUser {
    @Override
    public ScramCredential credential(byte[] freshSalt) {
      return scram.credential(password, freshSalt, iterations);
    }

    @Override
    public boolean matches(ScramCredential stored) {
      return scram.credential(password, stored.salt(), stored.iterations()).equals(stored);
    }
  }

  /// One that has its salt and keys.
  record Salted(String name, ScramCredential given) implements InitialUser {
    @Override
    public Scram scram() {
      return given.scram();
    }

    @Override
    public ScramCredential credential(byte[] freshSalt) {
      return given;
    }

    /// The same password with another salt can't be recognized.
    @Override
    public boolean matches(ScramCredential stored) {
      return given.equals(stored);
    }
  }
}
