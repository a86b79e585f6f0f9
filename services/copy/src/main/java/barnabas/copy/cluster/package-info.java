/// One side of a copy: blocking calls to a cluster, its topics, and the way in which the library
/// reports to a command. Start with [Endpoint].
@NullMarked
package barnabas.copy.cluster;

import org.jspecify.annotations.NullMarked;
