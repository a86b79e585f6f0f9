package barnabas.replica;

/// A transaction that has records in a partition, and no marker yet.
///
/// @param openMs for how long this process has known it, by the clock that never goes back
public record OpenTransaction(
    long producerId, short producerEpoch, long firstOffset, long openMs) {}
