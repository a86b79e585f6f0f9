package barnabas.broker.api.records;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handlers;
import barnabas.broker.shard.CatchUp;
import barnabas.wire.ApiKey;

/// Registers the handlers of the APIs for records.
public final class RecordApis {
  private RecordApis() {}

  /// Registers those of a broker listener.
  public static void registerOnBroker(Handlers handlers, ApiContext apis, CatchUp catchUp) {
    handlers.add(ApiKey.PRODUCE, new ProduceHandler(apis));
    handlers.add(ApiKey.FETCH, new FetchHandler(apis, catchUp));
    handlers.add(ApiKey.LIST_OFFSETS, new ListOffsetsHandler(apis));
    handlers.add(ApiKey.DELETE_RECORDS, new DeleteRecordsHandler(apis));
    handlers.add(ApiKey.OFFSET_FOR_LEADER_EPOCH, new OffsetForLeaderEpochHandler(apis));
    handlers.add(ApiKey.IMPORT_RECORDS, new ImportRecordsHandler(apis));
    handlers.addAfterCatchUp(
        ApiKey.PREPARE_BACKUP, new PrepareBackupHandler(apis.shard(), apis.controller()));
    handlers.add(ApiKey.DESCRIBE_PRODUCERS, new DescribeProducersHandler(apis));
  }
}
