package barnabas.metadata;

import barnabas.link.Links;
import barnabas.link.Peer;
import barnabas.metadata.command.AlterIsr;
import barnabas.metadata.command.ChangeBrokerState;
import barnabas.metadata.command.ControllerRequest;
import barnabas.metadata.command.ResignFromIsr;
import barnabas.metadata.config.Verdict;
import barnabas.metadata.controller.ControllerRole;
import barnabas.metadata.controller.Reply;
import barnabas.metadata.image.ImageFollower;
import barnabas.quorum.Consensus;
import barnabas.wire.ErrorCode;
import barnabas.world.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// This node's pending requests to the active controller, local or remote. Owned by the quorum's
/// loop.
///
/// A request that certainly had no effect is retried until it times out; one with an unknown
/// outcome is retried only if it is repeatable. A response is delivered once this node's image
/// contains its change.
final class PendingRequests {
  private static final int UNDER_WAY_MAX = 10_000;
  private static final long PAUSE_MS_MAX = 200;

  /// A new controller is announced; its address may become known later, and silently.
  private static final long UNKNOWN_PAUSE_MS = 1_000;

  /// After so long a repeatable request is first sent again, in case its link leads nowhere.
  private static final long PATIENCE_MS = 3_000;

  private final Links links;
  private final Loop loop;
  private final Consensus consensus;
  private final ControllerRole local;
  private final ImageFollower follower;
  private final Set<PendingCall<?>> errands = new LinkedHashSet<>();
  private final Set<PendingCall<?>> answered = new LinkedHashSet<>();

  private @Nullable Forwarder forwarder;
  private boolean stopped;

  PendingRequests(Links links, Consensus consensus, ControllerRole local, ImageFollower follower) {
    this.links = links;
    this.loop = links.loop();
    this.consensus = consensus;
    this.local = local;
    this.follower = follower;
  }

  <A> void submit(ControllerRequest<A> request, int timeoutMs, Consumer<? super A> answer) {
    loop.requireCurrent();
    // Clients can fill all slots; brokers have few requests of their own in flight.
    boolean ofBroker =
        request instanceof AlterIsr
            || request instanceof ResignFromIsr
            || request instanceof ChangeBrokerState;
    if (stopped) {
      answer.accept(request.refused(stopping()));
    } else if (errands.size() >= (ofBroker ? 2 : 1) * UNDER_WAY_MAX) {
      answer.accept(
          request.refused(
              Verdict.of(ErrorCode.REQUEST_TIMED_OUT, "Too many metadata changes are pending.")));
    } else {
      PendingCall<A> call = new PendingCall<>(request, Math.max(0, timeoutMs), answer);
      errands.add(call);
      call.attempt();
    }
  }

  boolean isEmpty() {
    return errands.isEmpty();
  }

  /// Sends the requests that have waited for a controller.
  void controllerChanged() {
    route();
    List.copyOf(errands).forEach(PendingCall::hurry);
  }

  void imageChanged() {
    List.copyOf(answered).forEach(PendingCall::deliver);
  }

  /// Fails all pending requests, and rejects later ones.
  void stop() {
    stopped = true;
    for (PendingCall<?> call : List.copyOf(errands)) {
      call.refuse(stopping());
    }
    if (forwarder != null) {
      forwarder.hangUp("the node is stopping");
    }
  }

  /// The forwarder to the controller, if that is another node. While no controller is known, the
  /// last one may still answer its pending requests.
  private @Nullable Forwarder route() {
    Peer peer = consensus.leader();
    if (peer == null && !local.isActive()) {
      return null;
    }
    Forwarder last = forwarder;
    if (last == null || !last.peer().equals(peer)) {
      forwarder = peer == null ? null : new Forwarder(links, peer, local.self());
      if (last != null) {
        last.hangUp("the controller changed");
      }
    }
    return forwarder;
  }

  private static Verdict stopping() {
    return Verdict.of(ErrorCode.NOT_CONTROLLER, "This node is stopping.");
  }

  private boolean hasReached(long index) {
    return follower.index() >= index;
  }

  /// One request, from its first attempt to its response.
  private final class PendingCall<A> implements Reply<A> {
    private final ControllerRequest<A> request;
    private final Consumer<? super A> requester;
    private final long deadlineNanos;
    private final Loop.Timer deadline;
    private Loop.Timer pause = Loop.Timer.NONE;
    private long pauseMs;
    private long patienceMs = PATIENCE_MS;
    private long sentNanos;
    private boolean sent;
    private boolean doubted;
    private String obstacle = "";
    private @Nullable A answer;
    private long answerIndex;

    PendingCall(ControllerRequest<A> request, int timeoutMs, Consumer<? super A> requester) {
      this.request = request;
      this.requester = requester;
      this.deadlineNanos = loop.nanos() + timeoutMs * 1_000_000L;
      this.deadline = loop.after(timeoutMs, this::timedOut);
    }

    void hurry() {
      pauseMs = 0;
      attempt();
    }

    void attempt() {
      Forwarder remote = route();
      if (sent || !errands.contains(this)) {
        return;
      }
      endPause();
      sentNanos = loop.nanos();
      int leftMs = (int) Math.max(0, (deadlineNanos - sentNanos) / 1_000_000);
      if (local.isActive()) {
        sent = true;
        local.handle(request, local.self(), leftMs, this);
      } else if (remote != null) {
        sent = true;
        remote.send(
            request,
            consensus.leadership().term(),
            leftMs,
            request.repeatable() ? patienceMs : Math.max(leftMs, patienceMs),
            this);
      } else {
        obstacle = "there is no active controller; a majority of the voters must be reachable";
        pause = loop.after(UNKNOWN_PAUSE_MS, this::attempt);
      }
    }

    @Override
    public void answered(A given, long index) {
      if (errands.contains(this)) {
        answer = given;
        answerIndex = index;
        answered.add(this);
        deliver();
      }
    }

    @Override
    public void failed(String reason, boolean inDoubt) {
      sent = false;
      doubted |= inDoubt;
      obstacle = reason;
      if (inDoubt && !request.repeatable()) {
        // Admin clients ask again after this code, but not after a timeout.
        refuse(
            Verdict.of(
                ErrorCode.NOT_CONTROLLER,
                "The change was not confirmed (%s); it may still happen.",
                reason));
      } else if (errands.contains(this)) {
        patienceMs =
            Math.clamp(2 * (loop.nanos() - sentNanos) / 1_000_000, PATIENCE_MS, 4 * PATIENCE_MS);
        pauseMs = Math.min(2 * pauseMs + 2, PAUSE_MS_MAX);
        pause = loop.after(pauseMs, this::attempt);
      }
    }

    void deliver() {
      if (answer != null && hasReached(answerIndex)) {
        end(answer);
      }
    }

    void refuse(Verdict refusal) {
      end(request.refused(refusal));
    }

    private void timedOut() {
      refuse(
          sent || doubted
              ? Verdict.of(
                  ErrorCode.REQUEST_TIMED_OUT,
                  "The change was not committed in time; it may still happen.")
              : Verdict.of(ErrorCode.REQUEST_TIMED_OUT, "Nothing was changed: %s.", obstacle));
    }

    private void end(A given) {
      if (errands.remove(this)) {
        answered.remove(this);
        deadline.cancel();
        endPause();
        requester.accept(given);
      }
    }

    private void endPause() {
      pause.cancel();
    }
  }
}
