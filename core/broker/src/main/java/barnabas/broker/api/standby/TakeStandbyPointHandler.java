package barnabas.broker.api.standby;

import barnabas.broker.api.access.AdminAudit;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.LargeRequests;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.ControllerClient;
import barnabas.broker.shard.Shard;
import barnabas.broker.standby.HistoryMarks;
import barnabas.broker.standby.HistoryMarks.Mark;
import barnabas.broker.standby.PointAnswers;
import barnabas.broker.standby.PointQueries;
import barnabas.broker.standby.PointSettings;
import barnabas.broker.standby.PointTaker;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.AlterConfigs;
import barnabas.metadata.command.AlterConfigs.ChangeKind;
import barnabas.metadata.command.ReadIndex;
import barnabas.metadata.command.SetStandbyState;
import barnabas.metadata.config.ConfigResource;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.image.Broker;
import barnabas.metadata.image.ClusterImage;
import barnabas.metadata.image.Configs;
import barnabas.metadata.image.Features;
import barnabas.metadata.image.StandbyState;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.TakeStandbyPointRequest;
import barnabas.wire.TakeStandbyPointResponse;
import java.util.List;

/// TakeStandbyPoint, key 1712, versions 0 to 1: finds end offsets of all partitions at which no
/// transaction is torn and no group is ahead of its records (not in Apache Kafka).
///
/// - 1 adds the settings of the same metadata, and marks of its history. It needs no level.
record TakeStandbyPointHandler(Shard shard, ControllerClient controller, PointQueries queries)
    implements Handler {

  @Override
  public void handle(RequestContext context) {
    var request = TakeStandbyPointRequest.read(context.body(), context.version());
    if (isDenied(context, request)) {
      return;
    }
    Verdict level = Features.check(shard.image(), Features.STANDBY_LEVEL, "A standby cluster");
    if (level.refused() && context.version() == 0) {
      context.fail(level.code(), String.valueOf(level.message()));
    } else if (request.settingsOnly()) {
      confirm(context, request, PointAnswers.NONE);
    } else if (!level.refused()
        && shard.settings().standby().id().isEmpty()
        && shard.image().brokers().get(shard.links().nodeId()) instanceof Broker self) {
      // The first point gives the cluster its id. If another broker is faster, its id counts.
      StandbyState none = StandbyState.NONE;
      StandbyState first = none.next(none.role(), self.incarnationId().toString(), none.source());
      controller.submit(
          context,
          new SetStandbyState(first.text(), 0, 0, false),
          PointQueries.TIMEOUT_MS,
          _ -> take(context, request));
    } else {
      take(context, request);
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return TakeStandbyPointResponse.DEFAULT.withErrorCode(error.code()).withErrorMessage(message);
  }

  private static boolean isDenied(RequestContext context, TakeStandbyPointRequest request) {
    return context.refusedWithout(Operation.CLUSTER_ACTION, Resource.CLUSTER)
        || (context.version() > 0
            && (context.refusedWithout(Operation.DESCRIBE, Resource.CLUSTER)
                || context.refusedWithout(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER)))
        || (request.withUsers() && context.refusedWithout(Operation.ALTER, Resource.CLUSTER));
  }

  private void take(RequestContext context, TakeStandbyPointRequest request) {
    new PointTaker(
            shard, queries, answers -> context.step(() -> confirm(context, request, answers)))
        .start();
  }

  private void confirm(
      RequestContext context, TakeStandbyPointRequest request, PointAnswers answers) {
    controller.submit(
        context,
        new ReadIndex(),
        PointQueries.TIMEOUT_MS,
        verdict -> proceed(context, verdict, () -> mark(context, request, answers)));
  }

  private void mark(RequestContext context, TakeStandbyPointRequest request, PointAnswers answers) {
    ClusterImage image = shard.image();
    long index = shard.imageIndex();
    if (context.version() == 0) {
      LargeRequests.answer(context, answers.starts().size(), _ -> answers.point(image, index));
      return;
    }
    HistoryMarks marks = HistoryMarks.of(image);
    Mark mark = Mark.of(image, index);
    var point =
        new Point(
            answers,
            image,
            index,
            request.settingsOnly() ? "" : mark.text(),
            marks.check(request.mark()));
    Runnable answer = () -> answer(context, request, point);
    if (request.settingsOnly() || marks.covers(mark)) {
      answer.run();
    } else if (marks.obsolete().isEmpty()) {
      store(context, mark, answer);
    } else {
      String obsolete = String.join(",", marks.obsolete());
      change(context, ChangeKind.SUBTRACT, obsolete, () -> store(context, mark, answer));
    }
  }

  /// The stored mark covers its own entry of the log, so that the next point need not write again.
  private void store(RequestContext context, Mark mark, Runnable then) {
    change(context, ChangeKind.APPEND, new Mark(mark.id(), shard.imageIndex() + 1).text(), then);
  }

  /// Changes single elements, since a whole new list could undo the mark of a concurrent point.
  private void change(RequestContext context, ChangeKind kind, String elements, Runnable then) {
    var operation = new AlterConfigs.Operation(Configs.BACKUP_MARKS, kind, elements);
    var change = new AlterConfigs.Change(ConfigResource.ALL_BROKERS, List.of(operation));
    controller.submit(
        context,
        new AlterConfigs(List.of(change), false, false),
        PointQueries.TIMEOUT_MS,
        answer -> proceed(context, answer.resources().getFirst().refusal(), then));
  }

  private void answer(RequestContext context, TakeStandbyPointRequest request, Point point) {
    Configs configs = shard.configs();
    LargeRequests.compute(
        context,
        PointSettings.entriesOf(point.image),
        _ -> PointSettings.of(point.image, configs, request.withUsers()),
        settings -> {
          boolean isNews = settings.hash() != request.settingsHash();
          if (isNews && request.withUsers()) {
            AdminAudit.exportedCredentials(context);
          }
          LargeRequests.answer(
              context,
              point.image.partitionCount() + (isNews ? PointSettings.entriesOf(point.image) : 0),
              _ -> point.response(settings, isNews));
        });
  }

  private static void proceed(RequestContext context, Verdict verdict, Runnable then) {
    if (verdict.refused()) {
      context.fail(verdict.code(), String.valueOf(verdict.message()));
    } else {
      then.run();
    }
  }

  private record Point(
      PointAnswers answers,
      ClusterImage image,
      long index,
      String mark,
      HistoryMarks.Result result) {

    TakeStandbyPointResponse response(PointSettings settings, boolean sendsSettings) {
      return answers
          .point(image, index)
          .withMark(mark)
          .withMarkResult((byte) result.ordinal())
          .withSettingsHash(settings.hash())
          .withSettings(sendsSettings ? settings.events() : null)
          .withTopicDefaults(sendsSettings ? settings.topicDefaults() : List.of())
          .withBrokerCount(image.brokers().size());
    }
  }
}
