package barnabas.compat.security;

import barnabas.compat.harness.Login;

/// What each client does to show that the broker knows who it is. It writes the numbers below
/// [#RECORDS] to a topic, reads them in a group of the topic's name, and is refused the topic
/// `forbidden`. A client that knows KIP-368 also checks that it has reauthenticated, if it paused.
///
/// @param pauseMs after each record that is written
record Visit(Login login, String topic, int pauseMs) {
  static final int RECORDS = 10;

  /// A number is filled up with blanks to more than two TLS records.
  static final int RECORD_BYTES = 40_000;

  /// The input of a client's program, which ends with 0 if all went as it should.
  String text() {
    return String.join(
        "\n",
        "address=" + login.address(),
        "protocol=" + login.protocol(),
        "mechanism=" + login.mechanism(),
        "user=" + login.user(),
        "secret=" + login.secret(),
        "authority=" + login.authority(),
        "topic=" + topic,
        "records=" + RECORDS,
        "bytes=" + RECORD_BYTES,
        "pause=" + pauseMs);
  }
}
