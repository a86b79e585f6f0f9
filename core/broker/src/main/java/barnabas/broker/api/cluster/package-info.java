/// Handlers for nodes, the quorum, features, leader elections, reassignments and log directories.
///
/// Start with [DescribeClusterHandler].
@org.jspecify.annotations.NullMarked
package barnabas.broker.api.cluster;
