/// SASL/OAUTHBEARER (RFC 7628) with the signed tokens of an OIDC provider (KIP-768).
/// nimbus-jose-jwt parses and verifies tokens and keys. Start with [barnabas.security.oauth.OAuth],
/// which creates the client and server sides.
@org.jspecify.annotations.NullMarked
package barnabas.security.oauth;
