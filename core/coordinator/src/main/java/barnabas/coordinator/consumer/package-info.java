/// The consumer protocol of groups (KIP-848), and the way of a group from one protocol to the
/// other.
///
/// Three numbers carry the protocol. The *group epoch* grows when members, what they want to read,
/// or the topics change. The *target epoch* says for which group epoch the assignor has decided who
/// is to read what. The *member epoch* says how far a member has come on its way there. A member
/// goes that way by itself ([Reconciliation]): it gives up what it is not to have, then takes what
/// nobody else has any more. So a partition stands still only while it moves, and has one owner at
/// most at any moment.
///
/// [ConsumerGroupRules] decides what follows from a heartbeat. It is pure: it works on a draft of
/// the group. [ConsumerGroups] has such decisions made on the newest state, and keeps sessions in
/// step with it. [ConsumerHeartbeats] is the way in for members of this protocol,
/// [ClassicJoinGroup] and [ClassicMembers] for those of the classic one. [Upgrade] and [Downgrade]
/// change a group's protocol while it runs.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.consumer;
