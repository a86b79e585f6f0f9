package barnabas.auth;

import java.util.List;

/// A delegation token as it is stored (KIP-48). Its secret, the HMAC, follows from its id and the
/// brokers' [TokenKey].
///
/// @param fingerprint the hash of the HMAC, by which requests name the token
/// @param owner as whom the token authenticates
/// @param requester who asked for it (KIP-373)
/// @param expiryMs the wall-clock time from which it is invalid
/// @param maxMs the latest `expiryMs` that it can get
public record DelegationToken(
    String id,
    String fingerprint,
    Principal owner,
    Principal requester,
    List<Principal> renewers,
    long issueMs,
    long expiryMs,
    long maxMs) {

  public DelegationToken {
    renewers = List.copyOf(renewers);
  }

  public boolean hasExpired(long nowMs) {
    return nowMs >= expiryMs;
  }

  /// Whether a principal may renew and expire it.
  public boolean isRenewableBy(Principal principal) {
    return owner.equals(principal) || renewers.contains(principal);
  }

  /// Whether a principal is its owner, its requester or a renewer.
  public boolean involves(Principal principal) {
    return requester.equals(principal) || isRenewableBy(principal);
  }

  /// The same token with another expiry, at most [#maxMs].
  public DelegationToken expiringAt(long timeMs) {
    return new DelegationToken(
        id, fingerprint, owner, requester, renewers, issueMs, Math.min(timeMs, maxMs), maxMs);
  }
}
