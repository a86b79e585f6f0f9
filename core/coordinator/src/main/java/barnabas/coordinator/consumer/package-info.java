/// The consumer group protocol (KIP-848), and online migration between the two protocols.
///
/// Three epochs drive the protocol. The *group epoch* increases when members, subscriptions or
/// topics change. The *target epoch* is the group epoch for which the assignor last computed the
/// target assignment. The *member epoch* shows how far a member has converged on it. Each member
/// converges independently ([Reconciliation]): it revokes the partitions that it must give up, then
/// gets those that have no owner. So a partition pauses only while it moves, and never has more
/// than one owner.
///
/// Start with [ConsumerHeartbeats], the entry point for members of this protocol;
/// [ClassicJoinGroup] and [ClassicMembers] serve classic members. [ConsumerGroupRules] decides the
/// effect of a heartbeat; it is pure, and works on a draft of the group. [ConsumerGroups] submits
/// these decisions on the latest state, and keeps sessions consistent with it. [Upgrade] and
/// [Downgrade] change the protocol of a running group.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.consumer;
