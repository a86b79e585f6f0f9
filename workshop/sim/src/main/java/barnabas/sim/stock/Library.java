package barnabas.sim.stock;

/// The client library whose behaviour a simulated producer or consumer has.
public enum Library {
  BARNABAS,
  KAFKA_CLIENTS,
  LIBRDKAFKA
}
