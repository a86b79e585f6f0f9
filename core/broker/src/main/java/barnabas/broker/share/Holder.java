package barnabas.broker.share;

/// A share session, as the holder of locks. Two sessions of one member are different holders.
/// Immutable.
public final class Holder {
  private final String memberId;
  private final String clientId;

  public Holder(String memberId, String clientId) {
    this.memberId = memberId;
    this.clientId = clientId;
  }

  public String memberId() {
    return memberId;
  }

  String clientId() {
    return clientId;
  }
}
