package barnabas.log.producer;

/// A read-only summary of one producer's state in a log.
///
/// @param lastSequence of its last record, -1 if no batch of this epoch is remembered
/// @param lastTimestampMs the largest in its last batch or marker
/// @param coordinatorEpoch that of its last marker, -1 if it has none
/// @param transactionOffset where its open transaction begins, -1 if it has none
public record ProducerSummary(
    long producerId,
    short epoch,
    int lastSequence,
    long lastTimestampMs,
    int coordinatorEpoch,
    long transactionOffset) {}
