/// The context that leaders, followers and repairs share: their replica, throttles and ISR
/// requests.
///
/// Start with [LocalReplica].
@org.jspecify.annotations.NullMarked
package barnabas.replica.common;
