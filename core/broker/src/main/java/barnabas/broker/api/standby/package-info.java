/// The APIs of standby clusters, and the check of all requests against the cluster's role.
///
/// Start with [StandbyApis].
@NullMarked
package barnabas.broker.api.standby;

import org.jspecify.annotations.NullMarked;
