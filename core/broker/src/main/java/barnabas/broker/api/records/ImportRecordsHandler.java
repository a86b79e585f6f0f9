package barnabas.broker.api.records;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.PartitionCalls;
import barnabas.broker.session.RequestContext;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.metadata.command.SkipProducerIds;
import barnabas.metadata.command.TopicSettings;
import barnabas.metadata.image.StandbyState;
import barnabas.metadata.image.Topic;
import barnabas.record.ImportedBatches;
import barnabas.record.MalformedBatchException;
import barnabas.replica.model.ImportAnswer;
import barnabas.replica.model.ImportRequest;
import barnabas.wire.ErrorCode;
import barnabas.wire.ImportRecordsRequest;
import barnabas.wire.ImportRecordsRequest.ImportedPartition;
import barnabas.wire.ImportRecordsResponse;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.Refusal;
import barnabas.wire.ResponseMessage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// ImportRecords, key 1704, version 0: appends batches of another log with their offsets, for an
/// import or a restore (not in Apache Kafka).
///
/// Before a batch is appended, the cluster's producer ids skip beyond that of the batch.
record ImportRecordsHandler(ApiContext apis) implements Handler {
  private static final int TIMEOUT_MS = 5_000;

  @Override
  public void handle(RequestContext context) {
    var request = ImportRecordsRequest.read(context.body(), context.version());
    boolean mayImport = context.allows(Operation.CLUSTER_ACTION, Resource.CLUSTER);
    List<Checked> all =
        request.partitions().stream().map(each -> check(context, each, mayImport)).toList();
    long producerIdMax = -1;
    for (Checked each : all) {
      if (each instanceof Valid valid) {
        producerIdMax = Math.max(producerIdMax, valid.request.batches().producerIdMax());
      }
    }
    if (producerIdMax < 0 || SkipProducerIds.isRetired(apis.shard().image(), producerIdMax)) {
      append(context, request, all);
      return;
    }
    apis.controller()
        .submit(
            context,
            new SkipProducerIds(producerIdMax),
            TIMEOUT_MS,
            verdict -> {
              if (verdict.refused()) {
                context.fail(verdict.code(), String.valueOf(verdict.message()));
              } else {
                append(context, request, all);
              }
            });
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return response(
        ImportRecordsRequest.read(body, version),
        PartitionCalls.forAll(new ImportAnswer(error, message, -1)));
  }

  private Checked check(RequestContext context, ImportedPartition asked, boolean mayImport) {
    if (!context.allows(Operation.WRITE, Resource.topic(asked.topic()))) {
      return new Invalid(ImportAnswer.refused(ErrorCode.TOPIC_AUTHORIZATION_FAILED));
    } else if (!mayImport) {
      return new Invalid(ImportAnswer.refused(ErrorCode.CLUSTER_AUTHORIZATION_FAILED));
    }
    Topic topic = apis.shard().image().topic(asked.topic());
    if (topic == null || !topic.id().equals(asked.topicId())) {
      return new Invalid(ImportAnswer.refused(ErrorCode.UNKNOWN_TOPIC_ID));
    } else if (apis.settings().standby().isPrimary()
        && !apis.shard().promoted().isPending(topic.name(), asked.partition())
        && !TopicSettings.of(apis.configs(), apis.shard().image(), topic.name()).importing()) {
      return invalid(ErrorCode.INVALID_REQUEST, "the topic is not being imported");
    }
    try {
      ImportedBatches batches =
          ImportedBatches.of(
              asked.records() instanceof Payload.Memory memory ? memory.bytes() : Reader.NO_BYTES);
      return new Valid(
          topic,
          asked.partition(),
          new ImportRequest(
              asked.offset(),
              asked.logStartOffset(),
              batches,
              StandbyState.epochOf(context.clientId())));
    } catch (MalformedBatchException e) {
      return invalid(ErrorCode.INVALID_RECORD, String.valueOf(e.getMessage()));
    }
  }

  private static Invalid invalid(ErrorCode error, String message) {
    return new Invalid(ImportAnswer.refused(new Refusal(error, message)));
  }

  private void append(RequestContext context, ImportRecordsRequest request, List<Checked> all) {
    var calls =
        new PartitionCalls<ImportAnswer>(
            apis.shard(),
            context,
            ImportAnswer::refused,
            answers -> {
              if (answers.stream().anyMatch(each -> each.error() != ErrorCode.NONE)) {
                // A log may still be writing the batches.
                context.abandonBuffer();
              }
              context.answer(response(request, answers));
            });
    for (Checked each : all) {
      switch (each) {
        case Invalid(ImportAnswer answer) -> calls.answer(answer);
        case Valid(Topic topic, int index, ImportRequest valid) ->
            calls.ask(topic, index, (partition, answer) -> partition.importBatches(valid, answer));
      }
    }
    calls.go();
  }

  private static ResponseMessage response(
      ImportRecordsRequest request, List<ImportAnswer> answers) {
    Iterator<ImportAnswer> next = answers.iterator();
    List<ImportRecordsResponse.ImportResult> results = new ArrayList<>();
    for (ImportedPartition each : request.partitions()) {
      ImportAnswer answer = next.next();
      results.add(
          new ImportRecordsResponse.ImportResult(
              each.topic(),
              each.partition(),
              answer.error().code(),
              answer.message(),
              answer.endOffset()));
    }
    return ImportRecordsResponse.DEFAULT.withPartitions(results);
  }

  private sealed interface Checked {}

  private record Valid(Topic topic, int index, ImportRequest request) implements Checked {}

  private record Invalid(ImportAnswer answer) implements Checked {}
}
