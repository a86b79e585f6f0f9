/// Code shared by both group protocols: settings, sessions, pending responses and rebalance
/// logging. Start with [CoordinatorContext] and [MemberSession].
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.membership;
