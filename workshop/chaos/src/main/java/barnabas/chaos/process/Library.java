package barnabas.chaos.process;

/// The client library that a workload uses.
public enum Library {
  JAVA,
  LIBRDKAFKA
}
