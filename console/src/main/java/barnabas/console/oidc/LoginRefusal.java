package barnabas.console.oidc;

/// The provider has refused a login, or its answer is not valid. Trying again would not help.
final class LoginRefusal extends Exception {
  private static final long serialVersionUID = 1;

  LoginRefusal(String reason) {
    super(reason);
  }
}
