/// The coordinator's part in holds, the groups for which a topic's retention waits (ADR 45).
///
/// Start with [HeldOffsets]. It gives the partitions' leaders the offsets before which they may
/// delete, and takes an offset back through the [HoldLink] before a lower one is acknowledged.
@org.jspecify.annotations.NullMarked
package barnabas.coordinator.hold;
