/// A cluster's health with advice, and the throttle of reassignments.
///
/// Start with [ClusterHealth].
@org.jspecify.annotations.NullMarked
package barnabas.admin.cluster;
