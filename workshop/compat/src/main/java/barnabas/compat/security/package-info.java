/// Test suites for clients with TLS, SASL and ACLs.
///
/// Start with [LoginScenarios].
@org.jspecify.annotations.NullMarked
package barnabas.compat.security;
