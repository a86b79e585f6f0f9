/// Authentication: principals, the client and server sides of SASL, and the audit log.
///
/// This package is independent of the transport. The client sends first, and each of its tokens
/// gets one response. Start with [barnabas.auth.ServerLogin], which applies the same limits to
/// every mechanism, and [barnabas.auth.ClientExchange] for the client side.
@NullMarked
package barnabas.auth;

import org.jspecify.annotations.NullMarked;
