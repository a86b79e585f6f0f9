/// The follower role: copies a leader's log, truncates on divergence, and serves nearby consumers.
///
/// Start with [Follower].
@org.jspecify.annotations.NullMarked
package barnabas.replica.follower;
