package barnabas.broker.session;

/// What a client wants to do with a [Resource], by Kafka's names and codes (KIP-140, KIP-939).
public enum Operation {
  READ(3),
  WRITE(4),
  CREATE(5),
  DELETE(6),
  ALTER(7),
  DESCRIBE(8),
  CLUSTER_ACTION(9),
  DESCRIBE_CONFIGS(10),
  ALTER_CONFIGS(11),
  IDEMPOTENT_WRITE(12),
  TWO_PHASE_COMMIT(15);

  private final int code;

  Operation(int code) {
    this.code = code;
  }

  /// Its bit in a field of authorized operations (KIP-430).
  public int bit() {
    return 1 << code;
  }
}
