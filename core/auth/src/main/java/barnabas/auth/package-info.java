/// Who is at the other end of a connection: principals, and SASL logins for both ends.
///
/// Nothing here knows how tokens travel. The client speaks first, and each of its tokens gets one
/// answer. A client steps through a [barnabas.auth.ClientExchange]; a server through a
/// [barnabas.auth.ServerLogin], which puts the same limits around every mechanism.
@NullMarked
package barnabas.auth;

import org.jspecify.annotations.NullMarked;
