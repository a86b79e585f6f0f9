/// SASL/OAUTHBEARER (RFC 7628) with the signed tokens of an OIDC provider (KIP-768). Tokens and
/// keys are read and verified by nimbus-jose-jwt. [barnabas.security.oauth.OAuth] makes both ends.
@org.jspecify.annotations.NullMarked
package barnabas.security.oauth;
