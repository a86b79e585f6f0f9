package barnabas.broker.api.share;

import barnabas.broker.api.common.Authorizations;
import barnabas.broker.api.common.Handler;
import barnabas.broker.api.group.GroupCalls;
import barnabas.broker.session.RequestContext;
import barnabas.coordinator.share.ShareMembers;
import barnabas.metadata.acl.Operation;
import barnabas.metadata.acl.Resource;
import barnabas.wire.ErrorCode;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.ShareGroupDescribeRequest;
import barnabas.wire.ShareGroupDescribeResponse;
import barnabas.wire.ShareGroupDescribeResponse.DescribedGroup;

/// ShareGroupDescribe, key 77, version 1: describes share groups and their members (KIP-932).
record ShareGroupDescribeHandler(GroupCalls groups) implements Handler {
  @Override
  public void handle(RequestContext context) {
    var request = ShareGroupDescribeRequest.read(context.body(), context.version());
    groups.<DescribedGroup>askEach(
        context,
        Operation.DESCRIBE,
        request.groupIds(),
        (coordinator, groupId, answer) -> coordinator.shareMembers().describe(groupId, answer),
        ShareMembers::refused,
        all ->
            context.answer(
                ShareGroupDescribeResponse.DEFAULT.withGroups(
                    all.stream()
                        .map(
                            group -> allowed(context, group, request.includeAuthorizedOperations()))
                        .toList())));
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return ShareGroupDescribeResponse.DEFAULT.withGroups(
        ShareGroupDescribeRequest.read(body, version).groupIds().stream()
            .map(groupId -> ShareMembers.refused(groupId, error).withErrorMessage(message))
            .toList());
  }

  private static DescribedGroup allowed(
      RequestContext context, DescribedGroup group, boolean operations) {
    boolean showsHiddenTopic =
        group.members().stream()
            .flatMap(member -> member.subscribedTopicNames().stream())
            .distinct()
            .anyMatch(topic -> !context.allows(Operation.DESCRIBE, Resource.topic(topic)));
    if (showsHiddenTopic) {
      return ShareMembers.refused(group.groupId(), ErrorCode.TOPIC_AUTHORIZATION_FAILED)
          .withErrorMessage("The group reads topics that the client may not describe.");
    }
    return operations && group.errorCode() == ErrorCode.NONE.code()
        ? group.withAuthorizedOperations(Authorizations.onGroup(context, group.groupId()))
        : group;
  }
}
