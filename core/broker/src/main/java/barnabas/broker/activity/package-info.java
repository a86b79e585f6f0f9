/// A broker's traffic, lag and disk usage with a day of their history, and the heaviest keys and
/// producers of its partitions. DescribeActivity serves them.
///
/// Start with [ActivityMonitor]. It collects a [ShardReading] from each loop, from which a worker
/// thread computes the next immutable [ActivitySnapshot]. [ActivityView] is one user's view of a
/// snapshot. [ProduceSampler] is the only part on the path of a record.
@NullMarked
package barnabas.broker.activity;

import org.jspecify.annotations.NullMarked;
