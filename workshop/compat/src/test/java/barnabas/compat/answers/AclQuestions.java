package barnabas.compat.answers;

import barnabas.wire.CreateAclsResponse;
import barnabas.wire.DescribeAclsResponse;
import barnabas.wire.InitProducerIdResponse;
import java.util.List;

/// ACLs are made, found, applied and deleted. The columns of the tables are the resource's type,
/// name and pattern type, then principal, host, operation and permission, in the protocol's codes.
final class AclQuestions {
  private static final String CREATE =
      "CreateAcls creations: [{resourceType: %s, resourceName: %s, resourcePatternType: %s,"
          + " principal: %s, host: %s, operation: %s, permissionType: %s}]";
  private static final String FILTER =
      "resourceTypeFilter: %s, resourceNameFilter: %s, patternTypeFilter: %s,"
          + " principalFilter: %s, hostFilter: %s, operation: %s, permissionType: %s";
  private static final String DESCRIBE = "DescribeAcls " + FILTER;
  private static final String DELETE = "DeleteAcls filters: [{" + FILTER + "}]";

  private static final String ACLS =
      """
      literal              | 2 | a-read    | 3 | User:alice | *           | 3  | 3
      prefixed             | 2 | a-all     | 4 | User:alice | *           | 2  | 3
      writing is denied    | 2 | a-all-1   | 3 | User:alice | *           | 4  | 2
      denied to everybody  | 2 | a-all-2   | 4 | User:*     | *           | 2  | 2
      describing is denied | 2 | a-all-3   | 3 | User:alice | *           | 8  | 2
      denied elsewhere     | 2 | a-all-4   | 3 | User:alice | 127.0.0.2   | 2  | 2
      from here            | 2 | a-here    | 3 | User:alice | 127.0.0.1   | 7  | 3
      from a subnet        | 2 | a-subnet  | 3 | User:alice | 127.0.0.0/8 | 6  | 3
      to everybody         | 2 | a-public  | 3 | User:*     | *           | 4  | 3
      in capitals          | 2 | a-other   | 3 | User:ALICE | *           | 2  | 3
      to a group of users  | 2 | a-other   | 3 | Team:alice | *           | 2  | 3
      a star in a name     | 2 | a-*       | 3 | User:alice | *           | 2  | 3
      any topic            | 2 | *         | 3 | User:alice | *           | 11 | 3
      a group              | 3 | a-read    | 3 | User:alice | *           | 3  | 3
      the cluster          | 4 | kafka-cluster | 3 | User:bob | *         | 12 | 3
      a transactional id   | 5 | a         | 3 | User:bob   | *           | 15 | 3
      a token              | 6 | a         | 3 | User:bob   | *           | 8  | 3
      a user               | 7 | User:a    | 3 | User:bob   | *           | 13 | 3
      """;

  private static final String FILTERS =
      """
      an unknown type      | 0 | null    | 1 | null       | null      | 1  | 1
      an unknown pattern   | 1 | null    | 9 | null       | null      | 1  | 1
      an unknown operation | 1 | null    | 1 | null       | null      | 99 | 1
      no permission        | 1 | null    | 1 | null       | null      | 1  | 0
      an empty name        | 1 | ''      | 1 | null       | null      | 1  | 1
      an empty principal   | 1 | null    | 1 | ''         | null      | 1  | 1
      by host              | 1 | null    | 1 | null       | 127.0.0.1 | 1  | 1
      by name              | 1 | a-read  | 1 | null       | null      | 1  | 1
      a prefix, literally  | 2 | a-all   | 3 | null       | null      | 1  | 1
      what matches         | 2 | a-all-1 | 2 | null       | null      | 1  | 1
      prefixes             | 2 | null    | 4 | null       | null      | 1  | 1
      of everybody         | 1 | null    | 1 | User:*     | null      | 1  | 1
      denials              | 1 | null    | 1 | User:alice | *         | 1  | 2
      by operation         | 1 | null    | 2 | null       | null      | 2  | 1
      all                  | 1 | null    | 1 | null       | null      | 1  | 1
      """;

  private static final String ODD =
      """
      any type             | 1  | a    | 3 | User:odd | *            | 3  | 3
      an unknown type      | 99 | a    | 3 | User:odd | *            | 3  | 3
      no name              | 2  | ''   | 3 | User:odd | *            | 3  | 3
      no topic's name      | 2  | a b  | 3 | User:odd | *            | 3  | 3
      a star as a prefix   | 2  | *    | 4 | User:odd | *            | 3  | 3
      another cluster      | 4  | nope | 3 | User:odd | *            | 7  | 3
      any pattern          | 2  | a    | 1 | User:odd | *            | 3  | 3
      a match              | 2  | a    | 2 | User:odd | *            | 3  | 3
      no principal         | 2  | a    | 3 | ''       | *            | 3  | 3
      no principal's type  | 2  | a    | 3 | odd      | *            | 3  | 3
      no principal's name  | 2  | a    | 3 | User:    | *            | 3  | 3
      no host              | 2  | a    | 3 | User:odd | ''           | 3  | 3
      a host's name        | 2  | a    | 3 | User:odd | localhost    | 3  | 3
      a wrong subnet       | 2  | a    | 3 | User:odd | 127.0.0.0/33 | 3  | 3
      any operation        | 2  | a    | 3 | User:odd | *            | 1  | 3
      an unknown operation | 2  | a    | 3 | User:odd | *            | 99 | 3
      not one of topics    | 2  | a    | 3 | User:odd | *            | 9  | 3
      any permission       | 2  | a    | 3 | User:odd | *            | 3  | 1
      """;

  static List<Script> all() {
    return List.of(
        new Script("ACLs", AclQuestions::acls),
        new Script("odd ACLs", broker -> broker.once(Requester.rows(CREATE, ODD))));
  }

  private static void acls(Requester broker) {
    var topics =
        List.of(
            "read", "all", "all-1", "all-2", "all-3", "all-4", "here", "subnet", "public", "other");
    topics.forEach(topic -> broker.topic("a-" + topic, 1, ""));
    broker.await(
        "InitProducerId transactionalId: null",
        InitProducerIdResponse.class,
        answer -> answer.errorCode() == 0);
    broker.once(Requester.rows(CREATE, ACLS));
    broker.each("once more |" + CREATE.formatted(2, "a-read", 3, "User:alice", "*", 3, 3));
    broker.each("none | CreateAcls\nnone | DeleteAcls");
    lookAsAlice(broker, "with them");
    broker.once(Requester.rows(DESCRIBE, FILTERS));
    String ofTopics = FILTER.formatted(2, null, 1, "Team:alice", null, 1, 1);
    broker.each("in each version | DescribeAcls " + ofTopics);
    broker.each("one filter twice | DeleteAcls filters: [{%1$s}, {%1$s}]".formatted(ofTopics));
    broker.once(Requester.rows(DELETE, FILTERS));
    lookAsAlice(broker, "without them");
  }

  private static void lookAsAlice(Requester broker, String when) {
    settle(broker, when);
    broker.as("alice");
    broker.once(when + "| Metadata topics: null, includeTopicAuthorizedOperations: true");
    broker.once(when + "| InitProducerId transactionalId: null");
    broker.as("admin");
  }

  static void allow(Requester broker, String user, int type, String name, int operation) {
    broker.await(
        CREATE.formatted(type, name, 3, "User:" + user, "*", operation, 3),
        CreateAclsResponse.class,
        answer -> answer.results().getFirst().errorCode() == 0);
  }

  /// Waits until all changes so far are in force: a broker applies them in their order.
  ///
  /// @param mark a word that was not used before
  static void settle(Requester broker, String mark) {
    allow(broker, "nobody", 3, mark, 8);
    broker.await(
        DESCRIBE.formatted(3, mark, 3, null, null, 1, 1),
        DescribeAclsResponse.class,
        answer -> !answer.resources().isEmpty());
  }

  private AclQuestions() {}
}
