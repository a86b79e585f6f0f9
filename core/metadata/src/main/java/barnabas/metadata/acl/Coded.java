package barnabas.metadata.acl;

/// An enum constant with a numeric code in the Kafka protocol.
public interface Coded {
  /// Kafka's number for it.
  byte code();

  /// The constant with that code.
  ///
  /// @param field names it in the message
  /// @throws IllegalArgumentException if there is none
  static <T extends Coded> T find(T[] constants, byte code, String field) {
    for (T constant : constants) {
      if (constant.code() == code) {
        return constant;
      }
    }
    throw new IllegalArgumentException("Invalid " + field + " " + code);
  }
}
