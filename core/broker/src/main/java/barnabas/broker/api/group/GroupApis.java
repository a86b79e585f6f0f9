package barnabas.broker.api.group;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handlers;
import barnabas.wire.ApiKey;

/// Registers the handlers of the APIs for consumer groups.
public final class GroupApis {
  private GroupApis() {}

  /// Registers those of a broker listener.
  public static void registerOnBroker(Handlers handlers, ApiContext apis) {
    handlers.add(ApiKey.OFFSET_COMMIT, new OffsetCommitHandler(apis, new GroupCalls(apis)));
    handlers.add(ApiKey.OFFSET_FETCH, new OffsetFetchHandler(apis));
    handlers.addAfterCatchUp(ApiKey.FIND_COORDINATOR, new FindCoordinatorHandler(apis));
    handlers.add(ApiKey.JOIN_GROUP, new JoinGroupHandler(new GroupCalls(apis)));
    handlers.add(ApiKey.HEARTBEAT, new HeartbeatHandler(new GroupCalls(apis)));
    handlers.add(ApiKey.LEAVE_GROUP, new LeaveGroupHandler(new GroupCalls(apis)));
    handlers.add(ApiKey.SYNC_GROUP, new SyncGroupHandler(new GroupCalls(apis)));
    handlers.add(ApiKey.DESCRIBE_GROUPS, new DescribeGroupsHandler(new GroupCalls(apis)));
    handlers.add(
        ApiKey.CONSUMER_GROUP_HEARTBEAT,
        new ConsumerGroupHeartbeatHandler(apis, new GroupCalls(apis)));
    handlers.add(
        ApiKey.CONSUMER_GROUP_DESCRIBE,
        new ConsumerGroupDescribeHandler(apis, new GroupCalls(apis)));
    handlers.add(
        ApiKey.STREAMS_GROUP_HEARTBEAT,
        new StreamsGroupHeartbeatHandler(apis, new GroupCalls(apis)));
    handlers.add(
        ApiKey.STREAMS_GROUP_DESCRIBE, new StreamsGroupDescribeHandler(apis, new GroupCalls(apis)));
    handlers.add(
        ApiKey.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
        new StreamsGroupTopologyDescriptionUpdateHandler(apis, new GroupCalls(apis)));
    handlers.add(ApiKey.LIST_GROUPS, new ListGroupsHandler(apis));
    handlers.add(ApiKey.DELETE_GROUPS, new DeleteGroupsHandler(new GroupCalls(apis)));
    handlers.add(ApiKey.OFFSET_DELETE, new OffsetDeleteHandler(apis, new GroupCalls(apis)));
  }
}
