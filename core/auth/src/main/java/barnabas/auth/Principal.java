package barnabas.auth;

/// Who somebody is, as ACLs and `super.users` write it: `User:alice`.
public record Principal(String type, String name) {
  public static final String USER = "User";

  /// Whoever has shown neither a login nor a certificate.
  public static final Principal ANONYMOUS = user("ANONYMOUS");

  public static Principal user(String name) {
    return new Principal(USER, name);
  }

  /// Reads `type:name`. The name may have further colons.
  ///
  /// @throws IllegalArgumentException if there is no colon
  public static Principal parse(String text) {
    int colon = text.indexOf(':');
    if (colon < 0) {
      throw new IllegalArgumentException("'" + text + "' is no principal, such as User:alice");
    }
    return new Principal(text.substring(0, colon), text.substring(colon + 1));
  }

  @Override
  public String toString() {
    return type + ":" + name;
  }
}
