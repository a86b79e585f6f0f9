package barnabas.client;

import barnabas.wire.AlterStandbyRequest;
import barnabas.wire.AlterStandbyResponse;
import barnabas.wire.DeleteTopicsRequest;
import barnabas.wire.DeleteTopicsRequest.DeleteTopicState;
import barnabas.wire.DeleteTopicsResponse;
import barnabas.wire.DeleteTopicsResponse.DeletableTopicResult;
import barnabas.wire.DescribeStandbyRequest;
import barnabas.wire.DescribeStandbyResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.TakeStandbyPointRequest;
import barnabas.wire.TakeStandbyPointResponse;
import barnabas.wire.Uuid;
import java.util.List;

/// The operations on a cluster's role as a primary or a standby. Owned by the admin's loop.
public record StandbyAdmin(Admin admin) {

  /// The first version of DeleteTopics with topic ids.
  private static final int BY_IDS = 6;

  /// @param outcome gets the state, in the format of docs/format/standby.md
  public void describe(Reply<String> outcome) {
    admin.<DescribeStandbyResponse, DescribeStandbyResponse>anywhere(
        admin.call(DescribeStandbyRequest.DEFAULT, DescribeStandbyResponse.class),
        Admin.Part.whole(DescribeStandbyResponse::errorMessage),
        outcome.after(response -> outcome.answered(response.state())));
  }

  /// Fails with PRODUCER_FENCED if the state does not follow the cluster's present one.
  public void alter(AlterStandbyRequest request, Reply<AlterStandbyResponse> outcome) {
    admin.anywhere(
        admin.call(request, AlterStandbyResponse.class),
        Admin.Part.whole(AlterStandbyResponse::errorMessage),
        outcome);
  }

  /// Deletes topics in one request. Those that do not exist count as deleted.
  public void deleteTopics(List<Uuid> ids, Reply<DeletableTopicResult> outcome) {
    var request =
        DeleteTopicsRequest.DEFAULT
            .withTimeoutMs(admin.controllerTimeoutMs())
            .withTopics(ids.stream().map(id -> new DeleteTopicState(null, id)).toList());
    admin.anywhere(
        admin.call(request, DeleteTopicsResponse.class).from(BY_IDS),
        new Admin.Part<>(
            DeleteTopicsResponse::responses,
            each -> each.errorCode() == ErrorCode.UNKNOWN_TOPIC_ID.code() ? 0 : each.errorCode(),
            DeletableTopicResult::errorMessage),
        outcome);
  }

  public void takePoint(Reply<TakeStandbyPointResponse> outcome) {
    admin.anywhere(
        admin.call(TakeStandbyPointRequest.DEFAULT, TakeStandbyPointResponse.class),
        Admin.Part.whole(TakeStandbyPointResponse::errorMessage),
        outcome);
  }
}
