package barnabas.coordinator.engine;

/// A producer id with its epoch.
public record ProducerIdentity(long id, short epoch) {
  /// The identity of a producer that has none yet.
  public static final ProducerIdentity NONE = new ProducerIdentity(-1, (short) -1);

  @Override
  public String toString() {
    return "producer " + id + " with epoch " + epoch;
  }
}
