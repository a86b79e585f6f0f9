package barnabas.broker.api.access;

import barnabas.auth.Principal;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.command.CreateTopics;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.RequestMessage;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;

/// Writes admin requests and their outcomes to the audit log, unless clients are neither
/// authenticated nor authorized.
public final class AdminAudit {
  private static final Set<ApiKey> ADMINISTERING =
      EnumSet.of(
          ApiKey.CREATE_TOPICS,
          ApiKey.DELETE_TOPICS,
          ApiKey.CREATE_PARTITIONS,
          ApiKey.DELETE_RECORDS,
          ApiKey.ALTER_CONFIGS,
          ApiKey.INCREMENTAL_ALTER_CONFIGS,
          ApiKey.ALTER_CLIENT_QUOTAS,
          ApiKey.CREATE_ACLS,
          ApiKey.DELETE_ACLS,
          ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
          ApiKey.EXPORT_CREDENTIALS,
          ApiKey.IMPORT_CREDENTIALS,
          ApiKey.ADOPT_TOPIC,
          ApiKey.TAKE_OVER_STORES,
          ApiKey.ALTER_STANDBY,
          ApiKey.DELETE_GROUPS,
          ApiKey.OFFSET_DELETE,
          ApiKey.ALTER_SHARE_GROUP_OFFSETS,
          ApiKey.DELETE_SHARE_GROUP_OFFSETS,
          ApiKey.WRITE_TXN_MARKERS,
          ApiKey.ELECT_LEADERS,
          ApiKey.ALTER_PARTITION_REASSIGNMENTS,
          ApiKey.ALTER_REPLICA_LOG_DIRS,
          ApiKey.UPDATE_FEATURES,
          ApiKey.ADD_RAFT_VOTER,
          ApiKey.REMOVE_RAFT_VOTER,
          ApiKey.UNREGISTER_BROKER,
          ApiKey.UNREGISTER_CONTROLLER,
          ApiKey.RESTART_NODE);

  /// These errors are audited as denials.
  private static final Set<ErrorCode> REFUSALS =
      EnumSet.of(
          ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          ErrorCode.GROUP_AUTHORIZATION_FAILED);

  private AdminAudit() {}

  /// Whether requests of this API are audited.
  public static boolean covers(ApiKey key) {
    return ADMINISTERING.contains(key);
  }

  /// Audits a request once it is answered, even if its client has disconnected. An unauthorized
  /// client must not use up the rate limit for admin entries.
  public static void watch(RequestContext context, ConfigCatalogue catalogue) {
    if (covers(context.key()) && context.key() != ApiKey.CREATE_TOPICS && isAudited(context)) {
      Reader body =
          Objects.requireNonNull(
              context.bodyAgain(), "a request must be retained until its response is sent");
      // Handlers ignore what follows a request, and librdkafka relies on that.
      watch(context, catalogue, context.key().readLeadingRequest(body, context.version()));
    }
  }

  /// The same for a decoded request. The handler of CreateTopics calls it, since that request may
  /// be too large to be decoded on the loop.
  public static void watch(
      RequestContext context, ConfigCatalogue catalogue, RequestMessage request) {
    if (isAudited(context)) {
      var actions =
          new AdminActions(catalogue, (action, outcome) -> write(context, action, outcome));
      context.onAllowedAnswer(response -> actions.describe(request, response));
    }
  }

  /// Audits the topics that a Metadata request has created.
  public static void createdOnDemand(RequestContext context, CreateTopics.Answer answer) {
    if (isAudited(context)) {
      answer
          .topics()
          .forEach(made -> write(context, "create topic " + made.name(), made.refusal().code()));
    }
  }

  /// Audits a response with credentials, of an API that is otherwise not audited.
  public static void exportedCredentials(RequestContext context) {
    if (isAudited(context)) {
      write(context, "export the users' credentials", ErrorCode.NONE);
    }
  }

  private static boolean isAudited(RequestContext context) {
    return context.authorizer().enforcesAcls()
        || !context.session().principal().equals(Principal.ANONYMOUS);
  }

  /// The outcome comes first, since a long line is cut.
  static void write(RequestContext context, String action, ErrorCode outcome) {
    if (!REFUSALS.contains(outcome)) {
      String reported = (outcome == ErrorCode.NONE ? "done" : outcome.name()) + ": " + action;
      context.session().audit().administered(context.who(), context.key().protocolName(), reported);
    }
  }
}
