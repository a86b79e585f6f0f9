/// Keeps a standby cluster equal to its source, and changes the roles of both (ADR 46).
///
/// Start with [Copier], which copies up to one point in each round. [Promotion], [Switchover] and
/// [Rejoin] change roles; each first takes a [Claim], which fences the copier.
@NullMarked
package barnabas.copy.standby;

import org.jspecify.annotations.NullMarked;
