package barnabas.broker.api;

import barnabas.broker.shard.ControllerClient;
import barnabas.broker.api.access.AdminAudit;
import barnabas.broker.api.access.AlterUserScramCredentialsHandler;
import barnabas.broker.api.access.CreateAclsHandler;
import barnabas.broker.api.access.DeleteAclsHandler;
import barnabas.broker.api.access.DescribeAclsHandler;
import barnabas.broker.api.access.DescribeUserScramCredentialsHandler;
import barnabas.broker.api.access.SaslAuthenticateHandler;
import barnabas.broker.api.access.SaslHandshakeHandler;
import barnabas.broker.api.cluster.AddRaftVoterHandler;
import barnabas.broker.api.cluster.AlterPartitionReassignmentsHandler;
import barnabas.broker.api.cluster.AlterReplicaLogDirsHandler;
import barnabas.broker.api.cluster.DescribeClusterHandler;
import barnabas.broker.api.cluster.DescribeLogDirsHandler;
import barnabas.broker.api.cluster.DescribeNodeHandler;
import barnabas.broker.api.cluster.DescribeQuorumHandler;
import barnabas.broker.api.cluster.ElectLeadersHandler;
import barnabas.broker.api.cluster.ListPartitionReassignmentsHandler;
import barnabas.broker.api.cluster.PeerCheck;
import barnabas.broker.api.cluster.RemoveRaftVoterHandler;
import barnabas.broker.api.cluster.RestartNodeHandler;
import barnabas.broker.api.cluster.UnregisterBrokerHandler;
import barnabas.broker.api.cluster.UpdateFeaturesHandler;
import barnabas.broker.api.common.AdminContext;
import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.config.AlterClientQuotasHandler;
import barnabas.broker.api.config.AlterConfigsHandler;
import barnabas.broker.api.config.DescribeClientQuotasHandler;
import barnabas.broker.api.config.DescribeConfigsHandler;
import barnabas.broker.api.config.IncrementalAlterConfigsHandler;
import barnabas.broker.api.config.ListConfigResourcesHandler;
import barnabas.broker.api.group.ConsumerGroupDescribeHandler;
import barnabas.broker.api.group.ConsumerGroupHeartbeatHandler;
import barnabas.broker.api.group.DeleteGroupsHandler;
import barnabas.broker.api.group.DescribeGroupsHandler;
import barnabas.broker.api.group.FindCoordinatorHandler;
import barnabas.broker.api.group.HeartbeatHandler;
import barnabas.broker.api.group.JoinGroupHandler;
import barnabas.broker.api.group.LeaveGroupHandler;
import barnabas.broker.api.group.ListGroupsHandler;
import barnabas.broker.api.group.OffsetCommitHandler;
import barnabas.broker.api.group.OffsetDeleteHandler;
import barnabas.broker.api.group.OffsetFetchHandler;
import barnabas.broker.api.group.SyncGroupHandler;
import barnabas.broker.api.records.DeleteRecordsHandler;
import barnabas.broker.api.records.DescribeProducersHandler;
import barnabas.broker.api.records.FetchHandler;
import barnabas.broker.api.records.ListOffsetsHandler;
import barnabas.broker.api.records.OffsetForLeaderEpochHandler;
import barnabas.broker.api.records.ProduceHandler;
import barnabas.broker.api.topic.CreatePartitionsHandler;
import barnabas.broker.api.topic.CreateTopicsHandler;
import barnabas.broker.api.topic.DeleteTopicsHandler;
import barnabas.broker.api.topic.DescribeTopicPartitionsHandler;
import barnabas.broker.api.topic.MetadataHandler;
import barnabas.broker.api.transaction.AddOffsetsToTxnHandler;
import barnabas.broker.api.transaction.AddPartitionsToTxnHandler;
import barnabas.broker.api.transaction.DescribeTransactionsHandler;
import barnabas.broker.api.transaction.EndTxnHandler;
import barnabas.broker.api.transaction.InitProducerIdHandler;
import barnabas.broker.api.transaction.ListTransactionsHandler;
import barnabas.broker.api.transaction.TxnOffsetCommitHandler;
import barnabas.broker.api.transaction.WriteTxnMarkersHandler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.session.Requests;
import barnabas.broker.shard.Bugs;
import barnabas.broker.shard.CatchUp;
import barnabas.metadata.Metadata;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.config.ConfigCatalogue;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The APIs that are served, each with its handler. Owned by its loop.
public final class ApiTable implements Requests {
  private static final String MESSAGE =
      "The server met an unexpected error when it served the request.";

  /// Without a controller, a controller then answers with the metadata that it has.
  private static final int CATCH_UP_MS_MAX = 1_000;

  /// These answer from the metadata, and first catch up with it: a client finds here what it has
  /// just changed through another broker.
  private static final Set<ApiKey> DESCRIBING =
      EnumSet.of(
          ApiKey.METADATA,
          ApiKey.FIND_COORDINATOR,
          ApiKey.DESCRIBE_CLUSTER,
          ApiKey.DESCRIBE_TOPIC_PARTITIONS,
          ApiKey.DESCRIBE_CONFIGS,
          ApiKey.DESCRIBE_ACLS,
          ApiKey.LIST_CONFIG_RESOURCES,
          ApiKey.DESCRIBE_CLIENT_QUOTAS,
          ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
          ApiKey.ELECT_LEADERS);

  private final Map<ApiKey, Handler> handlers = new EnumMap<>(ApiKey.class);
  private final ApiVersionsHandler versions;
  private final Bugs bugs;
  private final ConfigCatalogue catalogue;
  private final ControllerClient controller;

  /// Null on a controller listener.
  private final @Nullable CatchUp catchUp;

  /// @param parts what the handlers work with
  public ApiTable(ApiContext parts) {
    bugs = parts.shard().bugs();
    catalogue = parts.configs().catalogue();
    controller = parts.controller();
    catchUp = new CatchUp(parts.shard(), parts.controller());
    versions =
        new ApiVersionsHandler(
            parts.configs(), parts.shard()::image, parts.shard()::imageIndex, handlers.keySet());
    handlers.put(ApiKey.PRODUCE, new ProduceHandler(parts));
    handlers.put(ApiKey.FETCH, new FetchHandler(parts, catchUp));
    handlers.put(ApiKey.LIST_OFFSETS, new ListOffsetsHandler(parts));
    handlers.put(ApiKey.METADATA, new MetadataHandler(parts, catchUp));
    handlers.put(ApiKey.API_VERSIONS, versions);
    serveAdministration(parts.admin());
    handlers.put(ApiKey.CREATE_TOPICS, new CreateTopicsHandler(parts));
    handlers.put(ApiKey.DELETE_TOPICS, new DeleteTopicsHandler(parts));
    handlers.put(ApiKey.DELETE_RECORDS, new DeleteRecordsHandler(parts));
    handlers.put(ApiKey.ALTER_REPLICA_LOG_DIRS, new AlterReplicaLogDirsHandler(parts));
    handlers.put(ApiKey.DESCRIBE_LOG_DIRS, new DescribeLogDirsHandler(parts));
    handlers.put(ApiKey.CREATE_PARTITIONS, new CreatePartitionsHandler(parts));
    handlers.put(ApiKey.DESCRIBE_CLUSTER, DescribeClusterHandler.ofBrokers(parts, catchUp));
    handlers.put(ApiKey.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsHandler(parts));
    handlers.put(ApiKey.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(parts));
    handlers.put(ApiKey.INIT_PRODUCER_ID, new InitProducerIdHandler(parts));
    handlers.put(ApiKey.OFFSET_COMMIT, new OffsetCommitHandler(parts));
    handlers.put(ApiKey.OFFSET_FETCH, new OffsetFetchHandler(parts));
    handlers.put(ApiKey.FIND_COORDINATOR, new FindCoordinatorHandler(parts));
    handlers.put(ApiKey.JOIN_GROUP, new JoinGroupHandler(parts));
    handlers.put(ApiKey.HEARTBEAT, new HeartbeatHandler(parts));
    handlers.put(ApiKey.LEAVE_GROUP, new LeaveGroupHandler(parts));
    handlers.put(ApiKey.SYNC_GROUP, new SyncGroupHandler(parts));
    handlers.put(ApiKey.DESCRIBE_GROUPS, new DescribeGroupsHandler(parts));
    handlers.put(ApiKey.CONSUMER_GROUP_HEARTBEAT, new ConsumerGroupHeartbeatHandler(parts));
    handlers.put(ApiKey.CONSUMER_GROUP_DESCRIBE, new ConsumerGroupDescribeHandler(parts));
    handlers.put(ApiKey.LIST_GROUPS, new ListGroupsHandler(parts));
    handlers.put(ApiKey.DELETE_GROUPS, new DeleteGroupsHandler(parts));
    handlers.put(ApiKey.OFFSET_DELETE, new OffsetDeleteHandler(parts));
    handlers.put(
        ApiKey.DESCRIBE_NODE,
        new DescribeNodeHandler(
            parts.brokerId(), parts.process(), parts.controller(), new PeerCheck(parts.shard())));
    handlers.put(ApiKey.DESCRIBE_PRODUCERS, new DescribeProducersHandler(parts));
    handlers.put(ApiKey.ADD_PARTITIONS_TO_TXN, new AddPartitionsToTxnHandler(parts));
    handlers.put(ApiKey.ADD_OFFSETS_TO_TXN, new AddOffsetsToTxnHandler(parts));
    handlers.put(ApiKey.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(parts));
    handlers.put(ApiKey.END_TXN, new EndTxnHandler(parts));
    handlers.put(ApiKey.WRITE_TXN_MARKERS, new WriteTxnMarkersHandler(parts));
    handlers.put(ApiKey.DESCRIBE_TRANSACTIONS, new DescribeTransactionsHandler(parts));
    handlers.put(ApiKey.LIST_TRANSACTIONS, new ListTransactionsHandler(parts));
  }

  /// The APIs of a controller listener, on the quorum's loop (KIP-919).
  public ApiTable(AdminContext parts, Metadata metadata, Bugs bugs) {
    this.bugs = bugs;
    catalogue = parts.configs().catalogue();
    catchUp = null;
    controller = parts.controller();
    versions =
        new ApiVersionsHandler(
            parts.configs(), metadata::image, metadata::index, handlers.keySet());
    handlers.put(ApiKey.API_VERSIONS, versions);
    handlers.put(ApiKey.DESCRIBE_CLUSTER, DescribeClusterHandler.ofControllers(controller));
    handlers.put(
        ApiKey.DESCRIBE_NODE,
        new DescribeNodeHandler(parts.nodeId(), parts.process(), parts.controller(), null));
    serveAdministration(parts);
  }

  /// The APIs that are the same on the listeners of brokers and controllers.
  private void serveAdministration(AdminContext parts) {
    ControllerClient controller = parts.controller();
    handlers.put(ApiKey.SASL_HANDSHAKE, new SaslHandshakeHandler(catchUp));
    handlers.put(ApiKey.SASL_AUTHENTICATE, new SaslAuthenticateHandler());
    handlers.put(
        ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS, new DescribeUserScramCredentialsHandler(parts));
    handlers.put(ApiKey.ALTER_USER_SCRAM_CREDENTIALS, new AlterUserScramCredentialsHandler(controller));
    handlers.put(ApiKey.UPDATE_FEATURES, new UpdateFeaturesHandler(controller));
    handlers.put(
        ApiKey.RESTART_NODE,
        new RestartNodeHandler(
            parts.nodeId(), parts.process(), parts.security(), controller.loop(), parts.images()));
    handlers.put(ApiKey.DESCRIBE_QUORUM, new DescribeQuorumHandler(controller));
    handlers.put(ApiKey.ADD_RAFT_VOTER, new AddRaftVoterHandler(controller));
    handlers.put(ApiKey.REMOVE_RAFT_VOTER, new RemoveRaftVoterHandler(controller));
    handlers.put(ApiKey.DESCRIBE_ACLS, new DescribeAclsHandler(parts));
    handlers.put(ApiKey.CREATE_ACLS, new CreateAclsHandler(parts));
    handlers.put(ApiKey.DELETE_ACLS, new DeleteAclsHandler(parts));
    handlers.put(ApiKey.DESCRIBE_CLIENT_QUOTAS, new DescribeClientQuotasHandler(parts));
    handlers.put(ApiKey.ALTER_CLIENT_QUOTAS, new AlterClientQuotasHandler(parts));
    handlers.put(ApiKey.ELECT_LEADERS, new ElectLeadersHandler(parts));
    handlers.put(ApiKey.UNREGISTER_BROKER, new UnregisterBrokerHandler(parts));
    handlers.put(ApiKey.LIST_CONFIG_RESOURCES, new ListConfigResourcesHandler(parts));
    handlers.put(
        ApiKey.ALTER_PARTITION_REASSIGNMENTS, new AlterPartitionReassignmentsHandler(parts));
    handlers.put(ApiKey.LIST_PARTITION_REASSIGNMENTS, new ListPartitionReassignmentsHandler(parts));
    handlers.put(ApiKey.DESCRIBE_CONFIGS, new DescribeConfigsHandler(parts));
    handlers.put(ApiKey.ALTER_CONFIGS, new AlterConfigsHandler(parts));
    handlers.put(ApiKey.INCREMENTAL_ALTER_CONFIGS, new IncrementalAlterConfigsHandler(parts));
  }

  @Override
  public void handle(RequestContext context) {
    Handler handler = handlers.get(context.key());
    if (handler == null || !context.key().serves(context.version())) {
      refuse(context);
    } else if (DESCRIBING.contains(context.key()) && catchUp != null && catchUp.isNeeded()) {
      catchUp.beforeDescribing(() -> context.step(() -> serve(handler, context)));
    } else if (DESCRIBING.contains(context.key())
        && catchUp == null
        && context.key() != ApiKey.DESCRIBE_CLUSTER) {
      controller.submit(context, new ReadIndex(), CATCH_UP_MS_MAX, _ -> serve(handler, context));
    } else {
      serve(handler, context);
    }
  }

  private void serve(Handler handler, RequestContext context) {
    try {
      AdminAudit.watch(context, catalogue);
      handler.handle(context);
    } catch (MalformedMessageException malformed) {
      context.refuse(String.valueOf(malformed.getMessage()));
    } catch (RuntimeException bug) {
      failed(context, bug);
    }
  }

  /// Tells the client once, so that it does not come back for ever with what can't be served.
  @Override
  public void failed(RequestContext context, RuntimeException bug) {
    bugs.met("serving " + context.describe(), bug);
    ResponseMessage answer =
        context.isAnswered() ? null : errorAnswer(context, ErrorCode.UNKNOWN_SERVER_ERROR, MESSAGE);
    if (answer == null) {
      context.close("internal error");
    } else {
      context.answerLast(answer);
    }
  }

  @Override
  public void refuse(RequestContext context, ErrorCode error, String message) {
    ResponseMessage answer = errorAnswer(context, error, message);
    if (answer == null) {
      context.close(message);
    } else {
      context.answer(answer);
    }
  }

  private @Nullable ResponseMessage errorAnswer(
      RequestContext context, ErrorCode error, String message) {
    Handler handler = handlers.get(context.key());
    Reader body = context.bodyAgain();
    if (handler == null || body == null) {
      return null;
    }
    try {
      return handler.failure(body, context.version(), error, message);
    } catch (RuntimeException bug) {
      bugs.met("answering with an error " + context.describe(), bug);
      return null;
    }
  }

  private void refuse(RequestContext context) {
    if (context.key() == ApiKey.API_VERSIONS) {
      versions.refuseVersion(context);
    } else {
      context.refuse("this version is not served");
    }
  }
}
