package barnabas.broker.api.records;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handlers;
import barnabas.broker.shard.CatchUp;
import barnabas.wire.ApiKey;

/// Registers the handlers of the APIs for records.
public final class RecordApis {
  private RecordApis() {}

  /// Registers those of a broker listener.
  public static void registerOnBroker(Handlers handlers, ApiContext parts, CatchUp catchUp) {
    handlers.add(ApiKey.PRODUCE, new ProduceHandler(parts));
    handlers.add(ApiKey.FETCH, new FetchHandler(parts, catchUp));
    handlers.add(ApiKey.LIST_OFFSETS, new ListOffsetsHandler(parts));
    handlers.add(ApiKey.DELETE_RECORDS, new DeleteRecordsHandler(parts));
    handlers.add(ApiKey.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(parts));
    handlers.add(ApiKey.DESCRIBE_PRODUCERS, new DescribeProducersHandler(parts));
  }
}
