package barnabas.client;

import static java.util.Objects.requireNonNull;

import barnabas.wire.AlterStandbyRequest;
import barnabas.wire.AlterStandbyResponse;
import barnabas.wire.DeleteTopicsRequest;
import barnabas.wire.DeleteTopicsRequest.DeleteTopicState;
import barnabas.wire.DeleteTopicsResponse;
import barnabas.wire.DeleteTopicsResponse.DeletableTopicResult;
import barnabas.wire.DescribeStandbyRequest;
import barnabas.wire.DescribeStandbyResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.ImportCommitsRequest;
import barnabas.wire.ImportCommitsRequest.CommitsOfPartition;
import barnabas.wire.ImportCommitsRequest.ImportedCommit;
import barnabas.wire.ImportCommitsResponse;
import barnabas.wire.TakeStandbyPointRequest;
import barnabas.wire.TakeStandbyPointResponse;
import barnabas.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/// The operations on a cluster's role as a primary or a standby. Owned by the admin's loop.
public record StandbyAdmin(Admin admin) {

  /// The first version of DeleteTopics with topic ids.
  private static final int BY_IDS = 6;

  /// The commits in one round of requests.
  private static final int COMMITS_MAX = 5_000;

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

  /// Fails with UNSUPPORTED_VERSION at a broker of release 0.5.
  public void takePoint(TakeStandbyPointRequest request, Reply<TakeStandbyPointResponse> outcome) {
    admin.anywhere(
        admin.call(request, TakeStandbyPointResponse.class).from(1),
        Admin.Part.whole(TakeStandbyPointResponse::errorMessage),
        outcome);
  }

  /// Stores the last commits that transactional ids have in the source cluster.
  public void importCommits(List<ImportedCommit> commits, Reply<Boolean> outcome) {
    if (commits.isEmpty()) {
      outcome.answered(true);
    } else {
      countCoordinators(outcome.after(count -> importCommits(commits, 0, count, outcome)));
    }
  }

  /// Removes all transactional ids with all their state. Open transactions are aborted first.
  public void forgetTransactions(Reply<Boolean> outcome) {
    countCoordinators(
        outcome.after(
            count -> {
              Map<Integer, List<ImportedCommit>> all = new TreeMap<>();
              IntStream.range(0, count).forEach(index -> all.put(index, List.of()));
              askCoordinators(true, all, outcome);
            }));
  }

  private void countCoordinators(Reply<Integer> outcome) {
    admin.<ImportCommitsResponse, ImportCommitsResponse>anywhere(
        admin.call(ImportCommitsRequest.DEFAULT, ImportCommitsResponse.class),
        Admin.Part.whole(ImportCommitsResponse::errorMessage),
        outcome.after(response -> outcome.answered(response.partitionCount())));
  }

  private void importCommits(
      List<ImportedCommit> commits, int from, int coordinatorCount, Reply<Boolean> outcome) {
    int to = Math.min(commits.size(), from + COMMITS_MAX);
    Map<Integer, List<ImportedCommit>> byPartition = new TreeMap<>();
    for (ImportedCommit each : commits.subList(from, to)) {
      // The rule of docs/format/transaction-state.md.
      int index = Math.max(0, Math.abs(each.transactionalId().hashCode())) % coordinatorCount;
      byPartition.computeIfAbsent(index, _ -> new ArrayList<>()).add(each);
    }
    askCoordinators(
        false,
        byPartition,
        to == commits.size()
            ? outcome
            : outcome.after(_ -> importCommits(commits, to, coordinatorCount, outcome)));
  }

  private void askCoordinators(
      boolean forgetsAll, Map<Integer, List<ImportedCommit>> commits, Reply<Boolean> outcome) {
    Function<TopicPartition, CommitsOfPartition> part =
        each ->
            new CommitsOfPartition(each.partition(), requireNonNull(commits.get(each.partition())));
    new LeaderRequest<>(
            admin.cluster(),
            led ->
                admin.call(
                    new ImportCommitsRequest(forgetsAll, led.stream().map(part).toList()),
                    ImportCommitsResponse.class),
            StandbyAdmin::parts)
        .ask(
            commits.keySet().stream().map(StandbyAdmin::coordinator).toList(),
            outcome.after(_ -> outcome.answered(true)));
  }

  private static List<LeaderRequest.Part<Boolean>> parts(ImportCommitsResponse response) {
    return response.partitions().stream()
        .map(
            each ->
                new LeaderRequest.Part<>(
                    coordinator(each.index()), ErrorCode.of(each.errorCode()), true))
        .toList();
  }

  private static TopicPartition coordinator(int index) {
    return new TopicPartition("__transaction_state", index);
  }
}
