package barnabas.admin.connection;

import barnabas.client.Admin;
import barnabas.client.Reply;
import barnabas.client.Topology;
import barnabas.wire.ErrorCode;
import barnabas.world.Backoff;
import barnabas.world.Loop;
import java.util.List;
import java.util.function.Predicate;

/// Polls the metadata while a request is unanswered, and fails the request with
/// BROKER_NOT_AVAILABLE once its topic or broker is gone. Owned by the admin's loop.
final class WatchedRequest<R> implements Reply<R> {
  private static final Backoff CHECKS = new Backoff(200, 2_000);

  private final Loop loop;
  private final Admin admin;
  private final List<String> topics;
  private final Predicate<Topology> isInVain;
  private final Reply<R> reply;
  private Loop.Timer timer = Loop.Timer.NONE;
  private int checks;
  private boolean ended;

  WatchedRequest(
      Loop loop, Admin admin, List<String> topics, Predicate<Topology> isInVain, Reply<R> reply) {
    this.loop = loop;
    this.admin = admin;
    this.topics = topics;
    this.isInVain = isInVain;
    this.reply = reply;
  }

  void scheduleCheck() {
    timer =
        loop.after(
            CHECKS.afterMs(++checks),
            () -> admin.describe(topics, Reply.of(this::check, this::failed)));
  }

  @Override
  public void answered(R answer) {
    if (end()) {
      reply.answered(answer);
    }
  }

  @Override
  public void failed(ErrorCode code, String message) {
    if (end()) {
      reply.failed(code, message);
    }
  }

  private void check(Topology topology) {
    if (ended) {
      return;
    }
    if (isInVain.test(topology)) {
      failed(ErrorCode.BROKER_NOT_AVAILABLE, "the request's topic or broker is gone");
    } else {
      scheduleCheck();
    }
  }

  /// @return false if it had ended before
  private boolean end() {
    boolean isFirst = !ended;
    ended = true;
    timer.cancel();
    return isFirst;
  }
}
