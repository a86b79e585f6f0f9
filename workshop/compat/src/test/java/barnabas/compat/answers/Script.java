package barnabas.compat.answers;

/// Questions that rest on each other, asked in their order.
///
/// @param name what they are about
/// @param questions asks one of the two brokers
record Script(String name, Questions questions) {

  /// Asks a broker, the same whichever it is.
  @FunctionalInterface
  interface Questions {
    void ask(Requester broker) throws Exception;
  }
}
