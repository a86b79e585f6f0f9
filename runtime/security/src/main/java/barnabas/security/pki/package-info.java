/// A certificate authority for clusters that have none, and for tests. Start at [Authority].
@NullMarked
package barnabas.security.pki;

import org.jspecify.annotations.NullMarked;
