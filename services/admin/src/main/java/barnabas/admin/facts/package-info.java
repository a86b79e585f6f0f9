/// Snapshots of a cluster's nodes, quorum, disks and partitions, on which the cluster commands
/// decide.
///
/// Start with [ClusterSnapshot].
@org.jspecify.annotations.NullMarked
package barnabas.admin.facts;
