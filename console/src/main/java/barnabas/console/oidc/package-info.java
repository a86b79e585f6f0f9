/// The console's login with OpenID Connect (ADR 41). Start with [SignOn].
@org.jspecify.annotations.NullMarked
package barnabas.console.oidc;
