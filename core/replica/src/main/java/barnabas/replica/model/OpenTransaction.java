package barnabas.replica.model;

/// A transaction that has records in a partition, and no marker yet.
///
/// @param openMs its age in this process, by the monotonic clock
public record OpenTransaction(
    long producerId, short producerEpoch, long firstOffset, long openMs) {}
