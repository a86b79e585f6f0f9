package barnabas.auth;

/// Kafka's `security.protocol`: whether connections use TLS, SASL, both or neither.
public enum SecurityProtocol {
  PLAINTEXT(0),
  SSL(1),
  SASL_PLAINTEXT(2),
  SASL_SSL(3);

  private final short id;

  SecurityProtocol(int id) {
    this.id = (short) id;
  }

  /// Its number in the protocol.
  public short id() {
    return id;
  }

  public boolean hasTls() {
    return this == SSL || this == SASL_SSL;
  }

  public boolean hasSasl() {
    return this == SASL_PLAINTEXT || this == SASL_SSL;
  }
}
