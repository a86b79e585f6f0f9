/// Raft as a pure state machine: inputs in, effects out. The package uses no loop, clock, socket or
/// file; ticks and completed writes are inputs, like messages. So a test can replay any order of
/// events exactly.
///
/// Start with [Raft], which passes each input to [Election], [FollowerRole] or [LeaderRole]. These
/// share a [RaftState] and its [RaftLog]. After any number of inputs, the driver executes the
/// resulting [Effect]s. For example, the leader of three voters commits entry 8:
///
/// ```
/// input                          effects
/// propose(bytes)                 Store entry 8; Send entry 8 to both followers
/// stored(...)                    no commit yet: one of three voters has synced
/// received(a follower synced 8)  Apply entry 8
/// ```
///
/// The leader syncs at the same time as its followers, and its sync counts like a follower's.
/// [Writes] allows one disk write in flight, and [Progress] allows one message with entries in
/// flight to each peer. So no queue grows behind a slow disk or node.
///
/// - A message that depends on a sync, such as a vote, is emitted only after [Raft#stored].
///   Otherwise a node could restart and vote twice in one term.
/// - An election begins with pre-votes, which change no state, so a node that cannot win does not
///   depose a working leader.
/// - A follower answers at once with the index that it has synced, so a slow disk is not mistaken
///   for a dead node.
/// - A member is a node id together with a directory id ([NodeKey]). A node with a new disk has
///   forgotten its votes, and must not count as the old voter (KIP-853).
/// - [VoterChanges] changes one voter at a time, so the old and new majorities always overlap.
///
/// Section and figure numbers refer to "In Search of an Understandable Consensus Algorithm" (Ongaro
/// and Ousterhout, 2014, extended version); the dissertation is Ongaro's "Consensus: Bridging
/// Theory and Practice".
@org.jspecify.annotations.NullMarked
package barnabas.quorum.raft;
