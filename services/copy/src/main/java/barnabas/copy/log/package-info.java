/// Copies partitions batch by batch (ADR 28). Start with [LogCopy], which drives a
/// [PartitionFollower] for each partition. [Histories] finds out whether a source still continues
/// its copy.
@NullMarked
package barnabas.copy.log;

import org.jspecify.annotations.NullMarked;
