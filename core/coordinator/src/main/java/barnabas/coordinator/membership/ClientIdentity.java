package barnabas.coordinator.membership;

/// The client that sent a request, as shown in group descriptions.
///
/// @param id the client id of the request header; empty if it has none
/// @param host its address, such as `/127.0.0.1`
/// @param principal the encoded `UserIdentity` whose ACLs limit what its regular expression
///   matches; empty for no limit
public record ClientIdentity(String id, String host, String principal) {
  public ClientIdentity(String id, String host) {
    this(id, host, "");
  }
}
