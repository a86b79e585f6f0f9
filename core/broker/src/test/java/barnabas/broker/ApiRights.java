package barnabas.broker;

import barnabas.wire.ApiKey;
import java.util.List;
import java.util.Locale;

/// The permissions that each API requires, according to Kafka's documentation and KIPs.
final class ApiRights {
  private static final String INTRODUCTION =
      """
      # Permissions by API

      The [ACLs](../deploy/security/acls.md) that each request needs. A client that lacks one gets the error of that
      resource type: `TOPIC_`, `GROUP_`, `TRANSACTIONAL_ID_` or `CLUSTER_AUTHORIZATION_FAILED`.

      `ApiRightsTest` writes this page. It sends every version of every API without each permission in the
      second column, and checks that the request is refused, is audited and changes nothing. It also
      checks that a client without permissions gets the same responses from a broker in use as from an empty one.

      | API | needs | notes |
      |---|---|---|
      """;

  private ApiRights() {}

  /// The rights that a plain request needs, all of them.
  static List<String> needs(ApiKey key, int version) {
    return switch (key) {
      case API_VERSIONS,
          SASL_HANDSHAKE,
          SASL_AUTHENTICATE,
          LIST_GROUPS,
          LIST_TRANSACTIONS,
          DESCRIBE_CLUSTER ->
          List.of();
      case PRODUCE -> List.of("WRITE TOPIC");
      case FETCH, DESCRIBE_PRODUCERS -> List.of("READ TOPIC");
      case LIST_OFFSETS, METADATA, DESCRIBE_TOPIC_PARTITIONS, OFFSET_FOR_LEADER_EPOCH ->
          List.of("DESCRIBE TOPIC");
      case CREATE_TOPICS -> List.of("CREATE TOPIC");
      case DELETE_TOPICS, DELETE_RECORDS -> List.of("DELETE TOPIC");
      case CREATE_PARTITIONS -> List.of("ALTER TOPIC");
      case DESCRIBE_CONFIGS -> List.of("DESCRIBE_CONFIGS TOPIC");
      case ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS -> List.of("ALTER_CONFIGS TOPIC");
      case JOIN_GROUP, SYNC_GROUP, HEARTBEAT, LEAVE_GROUP -> List.of("READ GROUP");
      case CONSUMER_GROUP_HEARTBEAT -> List.of("READ GROUP", "DESCRIBE TOPIC");
      case FIND_COORDINATOR, DESCRIBE_GROUPS, CONSUMER_GROUP_DESCRIBE -> List.of("DESCRIBE GROUP");
      case DELETE_GROUPS -> List.of("DELETE GROUP");
      case OFFSET_COMMIT -> List.of("READ GROUP", "READ TOPIC");
      case OFFSET_FETCH -> List.of("DESCRIBE GROUP", "DESCRIBE TOPIC");
      case OFFSET_DELETE -> List.of("DELETE GROUP", "READ TOPIC");
      case INIT_PRODUCER_ID, END_TXN -> List.of("WRITE TRANSACTIONAL_ID");
      case ADD_PARTITIONS_TO_TXN ->
          version < 4
              ? List.of("WRITE TRANSACTIONAL_ID", "WRITE TOPIC")
              : List.of("CLUSTER_ACTION CLUSTER");
      case ADD_OFFSETS_TO_TXN -> List.of("WRITE TRANSACTIONAL_ID", "READ GROUP");
      case TXN_OFFSET_COMMIT -> List.of("WRITE TRANSACTIONAL_ID", "READ GROUP", "READ TOPIC");
      case DESCRIBE_TRANSACTIONS -> List.of("DESCRIBE TRANSACTIONAL_ID");
      case WRITE_TXN_MARKERS,
          ELECT_LEADERS,
          ALTER_PARTITION_REASSIGNMENTS,
          UPDATE_FEATURES,
          CREATE_ACLS,
          DELETE_ACLS,
          ALTER_USER_SCRAM_CREDENTIALS,
          RESTART_NODE,
          ALTER_REPLICA_LOG_DIRS,
          ADD_RAFT_VOTER,
          REMOVE_RAFT_VOTER,
          UNREGISTER_BROKER,
          UNREGISTER_CONTROLLER ->
          List.of("ALTER CLUSTER");
      case DESCRIBE_ACLS,
          DESCRIBE_ACTIVITY,
          DESCRIBE_LOG_DIRS,
          DESCRIBE_NODE,
          DESCRIBE_QUORUM,
          DESCRIBE_USER_SCRAM_CREDENTIALS,
          LIST_PARTITION_REASSIGNMENTS ->
          List.of("DESCRIBE CLUSTER");
      case DESCRIBE_CLIENT_QUOTAS, LIST_CONFIG_RESOURCES -> List.of("DESCRIBE_CONFIGS CLUSTER");
      case ALTER_CLIENT_QUOTAS -> List.of("ALTER_CONFIGS CLUSTER");
      default -> needsOfNewerApis(key, version);
    };
  }

  private static List<String> needsOfNewerApis(ApiKey key, int version) {
    return switch (key) {
      case SHARE_GROUP_HEARTBEAT -> List.of("READ GROUP", "DESCRIBE TOPIC");
      case SHARE_GROUP_DESCRIBE, DESCRIBE_QUEUE -> List.of("DESCRIBE GROUP");
      case SHARE_FETCH, ALTER_SHARE_GROUP_OFFSETS -> List.of("READ GROUP", "READ TOPIC");
      case SHARE_ACKNOWLEDGE -> List.of("READ GROUP");
      case IMPORT_RECORDS -> List.of("CLUSTER_ACTION CLUSTER", "WRITE TOPIC");
      case PREPARE_BACKUP, ADOPT_TOPIC, TAKE_OVER_STORES, IMPORT_COMMITS ->
          List.of("CLUSTER_ACTION CLUSTER");
      case EXPORT_CREDENTIALS, IMPORT_CREDENTIALS, ALTER_STANDBY -> List.of("ALTER CLUSTER");
      case TAKE_STANDBY_POINT ->
          version == 0
              ? List.of("CLUSTER_ACTION CLUSTER")
              : List.of("CLUSTER_ACTION CLUSTER", "DESCRIBE CLUSTER", "DESCRIBE_CONFIGS CLUSTER");
      case DESCRIBE_STANDBY -> List.of("DESCRIBE CLUSTER");
      case DESCRIBE_SHARE_GROUP_OFFSETS -> List.of("DESCRIBE GROUP", "DESCRIBE TOPIC");
      case DELETE_SHARE_GROUP_OFFSETS -> List.of("DELETE GROUP", "READ TOPIC");
      case STREAMS_GROUP_HEARTBEAT, STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE ->
          List.of("READ GROUP");
      case STREAMS_GROUP_DESCRIBE -> List.of("DESCRIBE GROUP");
      case CREATE_DELEGATION_TOKEN,
          RENEW_DELEGATION_TOKEN,
          EXPIRE_DELEGATION_TOKEN,
          DESCRIBE_DELEGATION_TOKEN,
          GET_TELEMETRY_SUBSCRIPTIONS,
          PUSH_TELEMETRY ->
          List.of();
      default -> throw new AssertionError("Add the rights that " + key + " needs and asks for.");
    };
  }

  /// The text of docs/reference/permissions.md.
  static String page(List<ApiKey> served) {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (ApiKey key : served) {
      List<String> rights =
          needs(key, key.lowestVersion()).stream().map(ApiRights::describe).toList();
      page.append(
          "| %s | %s | %s |\n"
              .formatted(
                  key.protocolName(),
                  rights.isEmpty() ? "nothing" : String.join(", ", rights),
                  note(key)));
    }
    return page.toString();
  }

  private static String describe(String right) {
    String[] words = right.split(" ", -1);
    return "`%s` on the %s"
        .formatted(words[0], words[1].toLowerCase(Locale.ROOT).replace('_', ' '));
  }

  private static String note(ApiKey key) {
    return switch (key) {
      case API_VERSIONS, SASL_HANDSHAKE, SASL_AUTHENTICATE -> "Served before authentication.";
      case PRODUCE -> "In a transaction also `WRITE` on the transactional id.";
      case CREATE_DELEGATION_TOKEN ->
          "Only for authenticated users, and not with a token. For another owner, `CREATE_TOKENS` on that user.";
      case RENEW_DELEGATION_TOKEN, EXPIRE_DELEGATION_TOKEN ->
          "Only for the token's owner and renewers, and not with a token.";
      case DESCRIBE_DELEGATION_TOKEN ->
          "Not with a token. Lists a token for its owner, requester and renewers, and with `DESCRIBE` on it or `DESCRIBE_TOKENS` on its owner.";
      case FETCH ->
          "No client may fetch as a replica. `READ` on `_barnabas_standby` counts only with `ALTER` on the cluster, in every API.";
      case TAKE_STANDBY_POINT ->
          "From version 1 on, also `DESCRIBE` and `DESCRIBE_CONFIGS` on the cluster, and `ALTER` for the users' credentials.";
      case METADATA -> "Omits other topics. Creating a topic also needs what CreateTopics needs.";
      case DESCRIBE_TOPIC_PARTITIONS, OFFSET_FETCH, DESCRIBE_TRANSACTIONS ->
          "Omits topics without `DESCRIBE`.";
      case SHARE_GROUP_DESCRIBE -> "Also `DESCRIBE` on its topics.";
      case SHARE_ACKNOWLEDGE -> "In a share session, also `READ` on the topic.";
      case DESCRIBE_QUEUE -> "Omits topics without `DESCRIBE`.";
      case FIND_COORDINATOR -> "For a transactional id, `DESCRIBE` on that id.";
      case LIST_GROUPS -> "Lists the groups with `DESCRIBE`; all with `DESCRIBE` on the cluster.";
      case LIST_TRANSACTIONS -> "Lists the transactional ids with `DESCRIBE`.";
      case DESCRIBE_GROUPS -> "The last rebalances need `DESCRIBE` on the cluster.";
      case CONSUMER_GROUP_DESCRIBE ->
          "Also `DESCRIBE` on its topics. Rebalances as with DescribeGroups.";
      case STREAMS_GROUP_HEARTBEAT ->
          "To join, `DESCRIBE` on the topology's topics. Missing internal topics need what CreateTopics needs.";
      case STREAMS_GROUP_DESCRIBE -> "Also `DESCRIBE` on its topics.";
      case CREATE_TOPICS ->
          "Or `CREATE` on the cluster. The response has configs only with `DESCRIBE_CONFIGS`.";
      case DELETE_TOPICS -> "Or `DELETE` on the cluster.";
      case INIT_PRODUCER_ID ->
          "Without one, `WRITE` on any topic or `IDEMPOTENT_WRITE` on the cluster.";
      case OFFSET_FOR_LEADER_EPOCH -> "Or `CLUSTER_ACTION` on the cluster.";
      case ADD_PARTITIONS_TO_TXN ->
          "From version 4 on, an ACL for `CLUSTER_ACTION` instead, on the inter-broker listener.";
      case WRITE_TXN_MARKERS ->
          "To commit, an ACL for `CLUSTER_ACTION` instead, on the inter-broker listener.";
      case DESCRIBE_CONFIGS, ALTER_CONFIGS, INCREMENTAL_ALTER_CONFIGS ->
          "For a group's configs, on the group; for brokers, loggers and client metrics, on the cluster.";
      case DESCRIBE_LOG_DIRS -> "Before version 3, a refusal is an empty response.";
      case DESCRIBE_CLUSTER -> "On the controller listener, `DESCRIBE` on the cluster.";
      case DESCRIBE_ACTIVITY ->
          "For topics and groups, `DESCRIBE` on each instead; others are omitted, but groups are listed as by ListGroups. Keys need `READ` on the topic, producers also `DESCRIBE` on the cluster, and retention settings `DESCRIBE_CONFIGS`. Problems of remote storage also need `DESCRIBE` on the cluster. A problem of a topic needs `DESCRIBE` on it. The cause of a table's problem needs `READ` on the topic, that of a connector `DESCRIBE_CONFIGS` on the cluster, and that of a SQL query `ALTER` on the cluster.";
      case DESCRIBE_NODE ->
          "Any authenticated user may ask for only the state and the addresses of the SQL server and the schema registry. A check of remote storage also needs `DESCRIBE_CONFIGS`.";
      default -> "";
    };
  }
}
