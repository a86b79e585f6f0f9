package barnabas.coordinator.membership;

/// Where a request comes from, as groups describe their members.
///
/// @param id the client's name for itself, of the request header; empty if it gave none
/// @param host its address, such as `/127.0.0.1`
/// @param principal whose ACLs limit what its regular expression matches; empty for no limit
public record ClientIdentity(String id, String host, String principal) {
  public ClientIdentity(String id, String host) {
    this(id, host, "");
  }
}
