/// SASL/GSSAPI (RFC 4752) by the JDK's Kerberos. [barnabas.security.kerberos.Kerberos] makes both
/// ends.
@org.jspecify.annotations.NullMarked
package barnabas.security.kerberos;
