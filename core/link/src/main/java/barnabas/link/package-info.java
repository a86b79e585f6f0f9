/// Connections between the nodes of a cluster: handshake, authentication, messages, reconnection
/// and request-response calls.
///
/// Start with [Links], which opens and accepts each [Link].
@NullMarked
package barnabas.link;

import org.jspecify.annotations.NullMarked;
