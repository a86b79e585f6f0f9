/// SASL/GSSAPI (RFC 4752), using the JDK's Kerberos.
///
/// Start with [barnabas.security.kerberos.Kerberos], which creates the client and server sides.
@org.jspecify.annotations.NullMarked
package barnabas.security.kerberos;
