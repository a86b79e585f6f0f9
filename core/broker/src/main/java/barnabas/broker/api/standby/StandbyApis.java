package barnabas.broker.api.standby;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handlers;
import barnabas.broker.api.common.InternalTopicCreation;
import barnabas.broker.standby.PointQueries;
import barnabas.wire.ApiKey;

/// Registers the handlers of the APIs for standby clusters.
public final class StandbyApis {

  private StandbyApis() {}

  /// Registers those of a broker listener.
  public static void registerOnBroker(Handlers handlers, ApiContext apis) {
    handlers.addAfterCatchUp(ApiKey.DESCRIBE_STANDBY, new DescribeStandbyHandler(apis.shard()));
    handlers.addAfterCatchUp(
        ApiKey.ALTER_STANDBY, new AlterStandbyHandler(apis.shard(), apis.controller()));
    handlers.add(
        ApiKey.TAKE_STANDBY_POINT,
        new TakeStandbyPointHandler(
            apis.shard(), apis.controller(), new PointQueries(apis.shard(), apis.coordinators())));
    handlers.add(
        ApiKey.IMPORT_COMMITS,
        new ImportCommitsHandler(
            apis, new InternalTopicCreation(apis, ImportCommitsHandler.TOPIC)));
  }
}
