package barnabas.broker.api.records;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.ErrorCode;
import barnabas.wire.PrepareBackupRequest;
import barnabas.wire.PrepareBackupResponse;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Uuid;
import java.util.List;

/// PrepareBackup, key 1705, version 0: pauses compaction (not in Apache Kafka).
///
/// Without the pause, a long backup would read a partition again whenever compaction has removed a
/// tombstone there. A request at the end of a backup stores the time instead, by which the health
/// finds overdue backups.
record PrepareBackupHandler(Shard shard, ControllerClient controller) implements Handler {
  private static final int PAUSE_MS_MAX = 60_000;
  private static final int TIMEOUT_MS = 15_000;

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
    if (!shard.settings().standby().isPrimary()) {
      // Its open transactions have no coordinator, so its points could tear them.
      context.fail(ErrorCode.POLICY_VIOLATION, StandbyState.refusal("backups"));
      return;
    }
    if (request.finished()) {
      storeTime(context);
      return;
    }
    if (!request.nextMark().equals(Uuid.ZERO)) {
      context.fail(
          ErrorCode.UNSUPPORTED_VERSION, "Use the backup command of this cluster's release.");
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

  private void storeTime(RequestContext context) {
    Runnable answer = () -> context.answer(PrepareBackupResponse.DEFAULT);
    if (Features.reached(shard.image(), Features.BACKUP_AGE_LEVEL)) {
      String now = Long.toString(shard.loop().wallMs());
      var change =
          new AlterConfigs.Change(
              ConfigResource.ALL_BROKERS,
              List.of(
                  new AlterConfigs.Operation(
                      Configs.BACKUP_LAST_MS, AlterConfigs.ChangeKind.SET, now)));
      controller.submit(
          context,
          new AlterConfigs(List.of(change), false, false),
          TIMEOUT_MS,
          result -> {
            Verdict stored = result.resources().getFirst().refusal();
            if (stored.refused()) {
              context.fail(stored.code(), String.valueOf(stored.message()));
            } else {
              answer.run();
            }
          });
    } else {
      answer.run();
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return PrepareBackupResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }
}
