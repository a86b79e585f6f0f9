package barnabas.client;

import barnabas.wire.ActivityScope;
import barnabas.wire.DescribeActivityRequest;
import barnabas.wire.DescribeActivityResponse;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// One DescribeActivity query of several brokers at once. Owned by the admin's loop.
///
/// It never fails: a broker that is down, slow, refuses or lacks the API is left out.
public final class ActivityAdmin {
  private static final long ANSWER_MS_MAX = 2_000;

  /// The same for the load, after the time of its measurement.
  private static final long LOAD_MS_MAX = 30_000;

  /// With these, a broker has said all that it has for this user.
  private static final List<ErrorCode> ANSWERS =
      List.of(
          ErrorCode.NONE,
          ErrorCode.UNSUPPORTED_VERSION,
          ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          ErrorCode.GROUP_AUTHORIZATION_FAILED);

  private final Admin admin;
  private final DescribeActivityRequest first;
  private final Reply<Answers> outcome;
  private final SortedMap<Integer, List<DescribeActivityResponse>> answers = new TreeMap<>();
  private final Set<Integer> awaited;
  private final Set<Integer> silent;
  private Loop.Timer deadline = Loop.Timer.NONE;
  private boolean finished;

  private ActivityAdmin(
      Admin admin,
      Collection<Integer> brokerIds,
      DescribeActivityRequest first,
      Reply<Answers> outcome) {
    this.admin = admin;
    this.awaited = new TreeSet<>(brokerIds);
    this.silent = new TreeSet<>(brokerIds);
    this.first = first;
    this.outcome = outcome;
  }

  /// @param request for the first page; only that page has a history
  public static void describe(
      Admin admin,
      Collection<Integer> brokerIds,
      DescribeActivityRequest request,
      Reply<Answers> outcome) {
    new ActivityAdmin(admin, brokerIds, request, outcome).begin();
  }

  private void begin() {
    deadline = admin.loop().after(answerMsMax(), this::finish);
    if (awaited.isEmpty()) {
      finish();
    } else if (awaited.stream().allMatch(admin.cluster()::isConnected)) {
      askAll();
    } else {
      admin.describe(List.of(), Reply.of(_ -> askAll(), (_, _) -> finish()));
    }
  }

  private boolean measuresLoad() {
    return first.scope() == ActivityScope.LOAD.code();
  }

  private long answerMsMax() {
    return measuresLoad() ? first.historyMs() + LOAD_MS_MAX : ANSWER_MS_MAX;
  }

  private void askAll() {
    List.copyOf(awaited).forEach(id -> ask(id, first, new ArrayList<>()));
  }

  private void ask(int id, DescribeActivityRequest request, List<DescribeActivityResponse> pages) {
    if (finished) {
      return;
    }
    // A timeout closes an open connection, which other requests share.
    Call<DescribeActivityResponse> call =
        admin.cluster().isConnected(id) && !measuresLoad()
            ? admin.call(request, DescribeActivityResponse.class)
            : Call.of(request, DescribeActivityResponse.class, answerMsMax());
    admin
        .cluster()
        .send(
            id,
            call,
            Reply.of(page -> received(id, request, pages, page), (error, _) -> ended(id, error)));
  }

  private void received(
      int id,
      DescribeActivityRequest request,
      List<DescribeActivityResponse> pages,
      DescribeActivityResponse page) {
    if (finished || page.errorCode() != ErrorCode.NONE.code()) {
      ended(id, ErrorCode.of(page.errorCode()));
      return;
    }
    pages.add(page);
    if (page.more()) {
      ask(id, next(request.withHistoryMs(0), page), pages);
    } else {
      answers.put(id, pages);
      ended(id, ErrorCode.NONE);
    }
  }

  private static DescribeActivityRequest next(
      DescribeActivityRequest request, DescribeActivityResponse page) {
    if (request.scope() == ActivityScope.TOPICS.code() && !page.topics().isEmpty()) {
      return request.withAfter(page.topics().getLast().name());
    }
    if (request.scope() == ActivityScope.GROUPS.code() && !page.groups().isEmpty()) {
      return request.withAfter(page.groups().getLast().id());
    }
    return request.withSkip(
        request.skip() + Math.max(page.partitions().size(), page.lags().size()));
  }

  private void ended(int id, ErrorCode error) {
    if (ANSWERS.contains(error)) {
      silent.remove(id);
    }
    awaited.remove(id);
    if (awaited.isEmpty()) {
      finish();
    }
  }

  private void finish() {
    if (!finished) {
      finished = true;
      deadline.cancel();
      outcome.answered(new Answers(answers, List.copyOf(silent)));
    }
  }

  /// The result of a query.
  ///
  /// @param pages all pages of each broker that has answered in time
  /// @param silent the brokers that have neither answered nor refused
  public record Answers(
      SortedMap<Integer, List<DescribeActivityResponse>> pages, List<Integer> silent) {
    public List<DescribeActivityResponse> firstPages() {
      return pages.values().stream().map(List::getFirst).toList();
    }

    public List<DescribeActivityResponse> allPages() {
      return pages.values().stream().flatMap(List::stream).toList();
    }
  }
}
