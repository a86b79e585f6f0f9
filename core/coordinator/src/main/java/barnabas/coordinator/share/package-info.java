/// The coordinator's part of share groups (KIP-932): their members, and the stored state of their
/// partitions. Partition leaders deliver the records, in `barnabas.broker.share`.
///
/// Start with [ShareMembers] and [ShareStates].
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.share;
