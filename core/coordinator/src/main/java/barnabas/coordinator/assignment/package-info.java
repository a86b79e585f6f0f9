/// The server-side assignors of the consumer protocol, and the view of the cluster's topics that
/// they use. Start with [Assignor]. Pure except for [ClusterTopics], which follows a loop's cluster
/// image.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.assignment;
