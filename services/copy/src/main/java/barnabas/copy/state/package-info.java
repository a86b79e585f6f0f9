/// Copies what a cluster has besides records: topics, settings, schemas and the offsets of groups.
/// Start with [TargetTopics].
@NullMarked
package barnabas.copy.state;

import org.jspecify.annotations.NullMarked;
