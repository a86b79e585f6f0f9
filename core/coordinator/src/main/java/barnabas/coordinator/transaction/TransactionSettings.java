package barnabas.coordinator.transaction;

/// The broker's settings for transactions.
///
/// @param timeoutMaxMs `transaction.max.timeout.ms`
/// @param idExpirationMs `transactional.id.expiration.ms`
/// @param expiryCheckMs `transaction.remove.expired.transaction.cleanup.interval.ms`
public record TransactionSettings(long timeoutMaxMs, long idExpirationMs, long expiryCheckMs) {}
