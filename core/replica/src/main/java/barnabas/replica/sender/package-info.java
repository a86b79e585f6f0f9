/// The leader's side of the replication link: reads logs and sends them to followers.
///
/// Start with [FollowerSession].
@org.jspecify.annotations.NullMarked
package barnabas.replica.sender;
