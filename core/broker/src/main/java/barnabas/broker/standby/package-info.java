/// Takes the points that a standby cluster copies up to (ADR 46).
///
/// Start with [PointTaker].
@NullMarked
package barnabas.broker.standby;

import org.jspecify.annotations.NullMarked;
