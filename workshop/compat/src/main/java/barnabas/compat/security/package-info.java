/// Test suites for clients with TLS, SASL and ACLs.
///
/// Start with [LoginScenarios].
package barnabas.compat.security;
