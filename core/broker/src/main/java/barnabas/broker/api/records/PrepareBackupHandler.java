package barnabas.broker.api.records;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Features;
import barnabas.wire.ErrorCode;
import barnabas.wire.PrepareBackupRequest;
import barnabas.wire.PrepareBackupResponse;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;

/// PrepareBackup, key 1705, version 0: pauses compaction, and tells the broker's time (not in
/// Apache Kafka).
///
/// Without the pause, a record that is newer than a backup could replace one that belongs in it.
record PrepareBackupHandler(Shard shard) implements Handler {
  private static final int PAUSE_MS_MAX = 60_000;

  @Override
  public void handle(RequestContext context) {
    var request = PrepareBackupRequest.read(context.body(), context.version());
    if (context.refusedWithout(Operation.CLUSTER_ACTION, Resource.CLUSTER)) {
      return;
    }
    Verdict level = Features.check(shard.image(), Features.IMPORT_LEVEL, "A backup");
    if (level.refused()) {
      context.fail(level.code(), String.valueOf(level.message()));
      return;
    }
    long pauseMs = Math.clamp(request.pauseMs(), 0, PAUSE_MS_MAX);
    ResultCollector.<Shard, Shard>all(
        shard.shards(),
        (each, done) ->
            shard.send(
                each,
                () -> {
                  each.pauseCompaction(pauseMs);
                  each.send(shard, () -> done.accept(each));
                }),
        _ ->
            context.step(
                () ->
                    context.answer(
                        PrepareBackupResponse.DEFAULT.withTimeMs(shard.loop().wallMs()))));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return PrepareBackupResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }
}
