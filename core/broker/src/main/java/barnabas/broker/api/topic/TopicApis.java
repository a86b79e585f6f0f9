package barnabas.broker.api.topic;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handlers;
import barnabas.broker.shard.CatchUp;
import barnabas.wire.ApiKey;

/// Registers the handlers of the APIs for topics.
public final class TopicApis {
  private TopicApis() {}

  /// Registers those of a broker listener.
  public static void registerOnBroker(Handlers handlers, ApiContext apis, CatchUp catchUp) {
    handlers.addAfterCatchUp(ApiKey.METADATA, new MetadataHandler(apis, catchUp));
    handlers.add(ApiKey.CREATE_TOPICS, new CreateTopicsHandler(apis));
    handlers.add(ApiKey.ADOPT_TOPIC, new AdoptTopicHandler(apis.controller()));
    handlers.add(
        ApiKey.TAKE_OVER_STORES, new TakeOverStoresHandler(apis.shard(), apis.controller()));
    handlers.add(ApiKey.DELETE_TOPICS, new DeleteTopicsHandler(apis));
    handlers.add(ApiKey.CREATE_PARTITIONS, new CreatePartitionsHandler(apis));
    handlers.addAfterCatchUp(
        ApiKey.DESCRIBE_TOPIC_PARTITIONS, new DescribeTopicPartitionsHandler(apis));
  }
}
