/// Connections between the nodes of a cluster: handshake, messages, redialling and calls.
@NullMarked
package barnabas.link;

import org.jspecify.annotations.NullMarked;
