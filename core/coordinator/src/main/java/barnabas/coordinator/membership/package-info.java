/// What the two protocols of groups share: settings, sessions, the answers that are owed to
/// members, and what is logged of a rebalance.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.membership;
