package barnabas.broker.api.group;

import barnabas.broker.api.common.ApiContext;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.common.OffsetCommits;
import barnabas.broker.session.RequestContext;
import barnabas.coordinator.OffsetCommit;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.ErrorCode;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;

/// OffsetCommit, key 8, versions 1 to 10: commits a group's offsets.
///
/// - 2 has one retention time instead of a timestamp for each offset.
/// - 3 returns the throttle time.
/// - 5 drops the retention time of versions 2 to 4.
/// - 6 adds the leader epoch of the record read last (KIP-320).
/// - 7 adds static members (KIP-345).
/// - 8 is flexible.
/// - 9 may return GROUP_ID_NOT_FOUND where before it was ILLEGAL_GENERATION (KIP-848).
/// - 10 names topics by their ids alone (KIP-848).
///
/// Apache Kafka 4 starts at version 2. Older sarama clients commit with version 1 without asking
/// which versions there are.
record OffsetCommitHandler(ApiContext apis, GroupCalls groups) implements Handler {
  private static final int FIRST_WITH_IDS = 10;

  @Override
  public void handle(RequestContext context) {
    short version = context.version();
    OffsetCommitRequest request = OffsetCommitRequest.read(context.body(), version);
    if (context.refusedWithout(Operation.READ, Resource.group(request.groupId()))) {
      return;
    }
    OffsetCommits.commit(
        context,
        apis.shard(),
        request,
        version >= FIRST_WITH_IDS,
        (asked, answer) ->
            groups.ask(
                context,
                asked.groupId(),
                (coordinator, answered) -> coordinator.commitOffsets(asked, version, answered),
                error -> OffsetCommit.refused(asked, error),
                answer),
        context::answer);
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return OffsetCommit.refused(OffsetCommitRequest.read(body, version), error);
  }
}
