package barnabas.broker.api.group;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handlers;
import barnabas.wire.ApiKey;

/// Registers the handlers of the APIs for consumer groups.
public final class GroupApis {
  private GroupApis() {}

  /// Registers those of a broker listener.
  public static void registerOnBroker(Handlers handlers, ApiContext parts) {
    handlers.add(ApiKey.OFFSET_COMMIT, new OffsetCommitHandler(parts));
    handlers.add(ApiKey.OFFSET_FETCH, new OffsetFetchHandler(parts));
    handlers.addAfterCatchUp(ApiKey.FIND_COORDINATOR, new FindCoordinatorHandler(parts));
    handlers.add(ApiKey.JOIN_GROUP, new JoinGroupHandler(parts));
    handlers.add(ApiKey.HEARTBEAT, new HeartbeatHandler(parts));
    handlers.add(ApiKey.LEAVE_GROUP, new LeaveGroupHandler(parts));
    handlers.add(ApiKey.SYNC_GROUP, new SyncGroupHandler(parts));
    handlers.add(ApiKey.DESCRIBE_GROUPS, new DescribeGroupsHandler(parts));
    handlers.add(ApiKey.CONSUMER_GROUP_HEARTBEAT, new ConsumerGroupHeartbeatHandler(parts));
    handlers.add(ApiKey.CONSUMER_GROUP_DESCRIBE, new ConsumerGroupDescribeHandler(parts));
    handlers.add(ApiKey.LIST_GROUPS, new ListGroupsHandler(parts));
    handlers.add(ApiKey.DELETE_GROUPS, new DeleteGroupsHandler(parts));
    handlers.add(ApiKey.OFFSET_DELETE, new OffsetDeleteHandler(parts));
  }
}
