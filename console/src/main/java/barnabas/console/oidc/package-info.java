/// The console's login with OpenID Connect (ADR 41).
@org.jspecify.annotations.NullMarked
package barnabas.console.oidc;
