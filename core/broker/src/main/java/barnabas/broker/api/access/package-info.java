/// Handlers for SASL authentication, SCRAM credentials and ACLs, and the audit of administrative
/// requests.
///
/// Start with [SaslHandshakeHandler].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.access;
