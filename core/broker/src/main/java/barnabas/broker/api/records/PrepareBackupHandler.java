package barnabas.broker.api.records;

import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.ResultCollector;
import barnabas.broker.shard.Shard;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.config.ConfigRange;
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
import java.util.ArrayList;
import java.util.List;

/// PrepareBackup, key 1705, version 0: pauses compaction, and tells the broker's time (not in
/// Apache Kafka).
///
/// Without the pause, a record that is newer than a backup could replace one that belongs in it. A
/// request with a mark stores that instead (docs/format/backup.md), and one at the end of a backup
/// stores the time, by which the health finds overdue backups.
record PrepareBackupHandler(Shard shard, ControllerClient controller) implements Handler {
  private static final int PAUSE_MS_MAX = 60_000;
  private static final int TIMEOUT_MS = 15_000;

  /// One for each destination of backups, and for each failed backup; the oldest is dropped.
  private static final int MARK_PAIRS_MAX = 512;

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
      // Its markers have the source's times, and its groups' offsets its own.
      context.fail(ErrorCode.POLICY_VIOLATION, StandbyState.refusal("backups"));
      return;
    }
    if (request.finished()) {
      storeTime(context);
      return;
    }
    if (!request.nextMark().equals(Uuid.ZERO)) {
      storeMark(context, request);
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
      change(context, Configs.BACKUP_LAST_MS, AlterConfigs.ChangeKind.SET, now, answer);
    } else {
      answer.run();
    }
  }

  /// The previous mark stays beside the new one, since the backup may yet fail. Single elements are
  /// changed, because a whole new list would drop the marks of a concurrent backup.
  private void storeMark(RequestContext context, PrepareBackupRequest request) {
    String previous = request.previousMark().toString();
    List<String> pairs =
        ConfigRange.elements(
            shard
                .image()
                .configs(ConfigResource.ALL_BROKERS)
                .getOrDefault(Configs.BACKUP_MARKS, ""));
    List<String> dropped = new ArrayList<>(pairs);
    pairs.removeIf(pair -> pair.contains(previous));
    boolean hadPrevious = pairs.size() < dropped.size();
    String added = request.nextMark() + (hadPrevious ? ":" + previous : "");
    dropped.removeAll(pairs.subList(Math.max(0, pairs.size() + 1 - MARK_PAIRS_MAX), pairs.size()));
    dropped.remove(added);
    Runnable answer =
        () -> context.answer(PrepareBackupResponse.DEFAULT.withHadPreviousMark(hadPrevious));
    change(
        context,
        Configs.BACKUP_MARKS,
        AlterConfigs.ChangeKind.APPEND,
        added,
        dropped.isEmpty()
            ? answer
            : () ->
                change(
                    context,
                    Configs.BACKUP_MARKS,
                    AlterConfigs.ChangeKind.SUBTRACT,
                    String.join(",", dropped),
                    answer));
  }

  private void change(
      RequestContext context,
      String key,
      AlterConfigs.ChangeKind kind,
      String value,
      Runnable then) {
    var change =
        new AlterConfigs.Change(
            ConfigResource.ALL_BROKERS, List.of(new AlterConfigs.Operation(key, kind, value)));
    controller.submit(
        context,
        new AlterConfigs(List.of(change), false, false),
        TIMEOUT_MS,
        answer -> {
          Verdict stored = answer.resources().getFirst().refusal();
          if (stored.refused()) {
            context.fail(stored.code(), String.valueOf(stored.message()));
          } else {
            then.run();
          }
        });
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return PrepareBackupResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }
}
