package barnabas.admin.facts;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.connection.Lookups;
import barnabas.admin.text.ToolFailure;
import barnabas.client.Topology;
import barnabas.metadata.acl.ResourceType;
import barnabas.metadata.config.InternalTopic;
import barnabas.wire.ErrorCode;

/// Detects whether ACLs may hide transactions from this user. Brokers silently omit such
/// transactions from their lists, so a transaction that can still commit would seem to hang.
public final class HiddenTransactions {

  public static final String MESSAGE =
      "ACLs may hide a transaction's coordinator from this user; it needs describe on the cluster, on __transaction_state and on all transactional ids";

  /// Also true if the coordinators' topic is hidden, whose leaders show whether a list is complete.
  public static boolean arePossible(BlockingAdmin admin) {
    Topology.Topic states = Lookups.topic(admin, InternalTopic.TRANSACTION_STATE.topicName());
    if (states == null) {
      return false;
    } else if (states.error() == ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
      return true;
    }
    try {
      AclNames.of(admin, ResourceType.TRANSACTIONAL_ID)
          .forEach(id -> Lookups.transaction(admin, id));
      return false;
    } catch (ToolFailure failure) {
      if (failure.code() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED
          || failure.code() == ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED) {
        return true;
      }
      throw failure;
    }
  }

  private HiddenTransactions() {}
}
