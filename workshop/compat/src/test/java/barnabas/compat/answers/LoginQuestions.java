package barnabas.compat.answers;

import java.util.List;

/// SCRAM credentials, and logins that go wrong in each way.
final class LoginQuestions {
  /// Tells whether the connection is still open, and whether it is the super user's.
  private static final String PROBE = "ListPartitionReassignments topics: []";

  static List<Script> all() {
    return List.of(
        new Script("credentials", LoginQuestions::credentials),
        new Script("logins", LoginQuestions::logins),
        new Script("tokens without a key", ClusterQuestions::delegationTokens));
  }

  private static void credentials(Requester broker) {
    broker.let("key32", "k".repeat(32));
    broker.let("key64", "k".repeat(64));
    broker.each(
        Requester.rows(
            "AlterUserScramCredentials upsertions: [{name: %s, mechanism: %s, iterations: %s, salt: %s, saltedPassword: %s}]",
            """
            a new one            | carol | 1 | 4096  | salt | $key32
            another mechanism    | carol | 2 | 16384 | salt | $key64
            changed              | carol | 1 | 5000  | more | $key32
            an odd name          | 'a,=' | 1 | 4096  | salt | $key32
            to be deleted        | dave  | 1 | 4096  | salt | $key32
            no name              | ''    | 1 | 4096  | salt | $key32
            no mechanism         | odd   | 0 | 4096  | salt | $key32
            an unknown mechanism | odd   | 9 | 4096  | salt | $key32
            few iterations       | odd   | 1 | 4095  | salt | $key32
            many iterations      | odd   | 1 | 16385 | salt | $key32
            default iterations   | odd   | 1 | -1    | salt | $key32
            no salt              | dave  | 1 | 4096  | ''   | $key32
            no password          | dave  | 1 | 4096  | salt | ''
            a short password     | dave  | 1 | 4096  | salt | short
            """));
    broker.each(
        """
        nothing              | AlterUserScramCredentials
        two of one user      | AlterUserScramCredentials upsertions: [{name: erin, mechanism: 1, %1$s}, {name: erin, mechanism: 2, iterations: 4096, salt: s, saltedPassword: $key64}]
        one twice            | AlterUserScramCredentials upsertions: [{name: fay, mechanism: 1, %1$s}, {name: fay, mechanism: 1, %1$s}]
        a good and a bad one | AlterUserScramCredentials upsertions: [{name: gus, mechanism: 1, %1$s}, {name: odd, mechanism: 9, %1$s}]
        set and deleted      | AlterUserScramCredentials upsertions: [{name: gus, mechanism: 1, %1$s}], deletions: [{name: gus, mechanism: 1}]
        what it lacks goes   | AlterUserScramCredentials deletions: [{name: dave, mechanism: 2}]
        no mechanism goes    | AlterUserScramCredentials deletions: [{name: dave, mechanism: 0}]
        no name goes         | AlterUserScramCredentials deletions: [{name: '', mechanism: 1}]
        deleted              | AlterUserScramCredentials deletions: [{name: dave, mechanism: 1}, {name: nope, mechanism: 1}]
        """
            .formatted("iterations: 4096, salt: s, saltedPassword: $key32"));
    AclQuestions.settle(broker, "credentials");
    broker.each(
        """
        of all               | DescribeUserScramCredentials users: null
        of none              | DescribeUserScramCredentials users: []
        of some              | DescribeUserScramCredentials users: [{name: carol}, {name: dave}]
        of one twice         | DescribeUserScramCredentials users: [{name: carol}, {name: carol}]
        """);
  }

  /// Each row is a connection. A word in capitals is a handshake, anything else a token, in which
  /// `~` is a zero byte.
  private static void logins(Requester broker) {
    """
    none
    a handshake alone    | PLAIN
    an unknown mechanism | NOPE
    one that is off      | SCRAM-SHA-512
    two handshakes       | PLAIN | PLAIN
    no handshake         | ~admin~admin
    right                | PLAIN | ~admin~admin
    a wrong password     | PLAIN | ~admin~alice
    a second attempt     | PLAIN | ~admin~alice | ~admin~admin
    an unknown user      | PLAIN | ~nope~nope
    no password          | PLAIN | ~admin~
    no user              | PLAIN | ~~admin
    an empty token       | PLAIN |
    four parts           | PLAIN | ~admin~admin~more
    for itself           | PLAIN | alice~alice~alice
    for another          | PLAIN | admin~alice~alice
    a token too many     | PLAIN | ~alice~alice | ~admin~admin
    again, with no limit | PLAIN | ~alice~alice | PLAIN | ~admin~admin
    half of SCRAM        | SCRAM-SHA-256 | n,,n=carol,r=abc
    an escaped name      | SCRAM-SHA-256 | n,,n=a=2C=3D,r=abc
    an extension         | SCRAM-SHA-256 | n,,n=carol,r=abc,some=thing
    a delegation token   | SCRAM-SHA-256 | n,,n=carol,r=abc,tokenauth=true
    SCRAM of a stranger  | SCRAM-SHA-256 | n,,n=nope,r=abc
    SCRAM for another    | SCRAM-SHA-256 | n,a=admin,n=carol,r=abc
    channel binding      | SCRAM-SHA-256 | p=tls-unique,,n=carol,r=abc
    another nonce        | SCRAM-SHA-256 | n,,n=carol,r=abc | c=biws,r=abc,p=AAAA
    not SCRAM            | SCRAM-SHA-256 | ~admin~admin
    """
        .lines()
        .forEach(row -> converse(broker, row.split(" *\\| *", -1)));
  }

  private static void converse(Requester broker, String[] row) {
    broker.as("");
    for (int step = 1; step < row.length; step++) {
      broker.let("said", row[step].replace('~', '\0'));
      String request =
          row[step].matches("[A-Z].*") ? "SaslHandshake mechanism" : "SaslAuthenticate authBytes";
      broker.once("%s, step %d | %s: $said".formatted(row[0], step, request));
    }
    broker.once(row[0] + ", afterwards |" + PROBE);
  }

  private LoginQuestions() {}
}
