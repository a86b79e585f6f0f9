package barnabas.replica.model;

/// A commit or abort marker that a transaction coordinator sends to a partition.
///
/// @param committed false if it was aborted
/// @param raisesEpoch whether `producerEpoch` is above that of the transaction's records, as with
///   `transaction.version` 2 (KIP-1228)
/// @param decidedAt the offset of the coordinator's log at which it was decided; the largest number
///   if that is not known
/// @param decidedMs when it was decided; -1 if that is not known. It is the timestamp of all
///   markers of the transaction, so that a restore can keep or drop them together
public record Marker(
    long producerId,
    short producerEpoch,
    boolean committed,
    int coordinatorEpoch,
    boolean raisesEpoch,
    long decidedAt,
    long decidedMs) {}
