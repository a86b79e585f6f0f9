/// A certificate authority for clusters that have none, and for tests. Start with [Authority].
@NullMarked
package barnabas.security.pki;

import org.jspecify.annotations.NullMarked;
