/// Who is to read which partitions: the cluster's topics as groups see them, and the assignors of
/// the consumer protocol. Pure but for [ClusterTopics], which follows a loop's image of the
/// cluster.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.assignment;
