package barnabas.client;

import static barnabas.wire.ErrorCode.REQUEST_TIMED_OUT;

import barnabas.wire.ApiKey;
import barnabas.wire.ApiVersionsResponse;
import barnabas.wire.ErrorCode;
import barnabas.wire.FrameReader;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Payload;
import barnabas.wire.ResponseMessage;
import barnabas.world.Backoff;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Disconnect;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The connection to one broker. It connects on demand, and reconnects after a backoff. Owned by
/// the client's loop.
///
/// Requests are sent and answered in order. A request timeout closes the connection, since later
/// responses can no longer be matched.
final class BrokerLink {
  private final Loop loop;
  private final Connector connector;
  private final ClientSettings settings;
  private final Network.Address address;
  private final ArrayDeque<PendingRequest<?>> queued = new ArrayDeque<>();
  private final ArrayDeque<PendingRequest<?>> inFlight = new ArrayDeque<>();
  private final LoginSchedule logins;
  private ServedVersions versions = new ServedVersions(ApiVersionsResponse.DEFAULT);
  private State state = State.IDLE;
  private @Nullable BrokerConnection line;
  private final Reachability reach;
  private int lastCorrelationId;
  private boolean muted;

  /// @param brokerId the broker that advertises this address, or [Reachability#UNKNOWN]
  BrokerLink(
      Loop loop,
      Connector connector,
      ClientSettings settings,
      int brokerId,
      Network.Address address) {
    this.loop = loop;
    this.connector = connector;
    this.logins =
        new LoginSchedule(loop, connector.credentials(), brokerId != Reachability.UNKNOWN);
    this.settings = settings;
    this.address = address;
    this.reach = new Reachability(brokerId, address);
  }

  Network.Address address() {
    return address;
  }

  /// The broker's ApiVersions response from the last connection.
  ApiVersionsResponse apiVersions() {
    return versions.apiVersions();
  }

  /// Whether the broker's highest version of `api` was below `version` on the last connection.
  /// False if the broker has not listed that API.
  boolean predates(ApiKey api, int version) {
    return versions.predates(api, version);
  }

  /// Whether requests can be sent immediately.
  boolean ready() {
    return state == State.READY && !muted;
  }

  /// Whether the last attempt to connect failed and the next has not succeeded.
  boolean failing() {
    return reach.failures() > 0;
  }

  /// Whether all attempts to reach the broker have failed.
  boolean neverReached() {
    return reach.never();
  }

  /// Why the broker can't be reached, or null if it can or no request is pending.
  @Nullable String trouble() {
    return reach.trouble(loop.nanos(), !queued.isEmpty());
  }

  /// The kind of the latest failure; `OTHER` if there was none.
  Disconnect.Kind lastFailure() {
    return reach.lastFailure();
  }

  /// Sends a request as soon as there is a connection.
  <R extends ResponseMessage> void send(Call<R> call, Reply<R> reply) {
    enqueue(call, reply, null);
  }

  /// Sends a request that the broker does not answer; `sent` runs once it is on the connection.
  <R extends ResponseMessage> void sendUnanswered(Call<R> call, Runnable sent, Reply<R> reply) {
    enqueue(call, reply, sent);
  }

  /// Connects without a request, unless it is connected or backing off.
  void open() {
    if (state == State.IDLE) {
      connect();
    }
  }

  /// Closes permanently: all pending and future requests fail.
  void close(String reason) {
    state = State.CLOSED;
    drop(ErrorCode.NETWORK_EXCEPTION, reason);
  }

  private <R extends ResponseMessage> void enqueue(
      Call<R> call, Reply<R> reply, @Nullable Runnable sent) {
    if (state == State.CLOSED) {
      reply.failed(ErrorCode.NETWORK_EXCEPTION, "the client is closed");
      return;
    }
    PendingRequest<R> pending = new PendingRequest<>(call, reply, sent);
    pending.timer = loop.after(call.timeoutMs(), () -> timedOut(pending));
    reach.asked(loop.nanos(), !queued.isEmpty());
    queued.add(pending);
    switch (state) {
      case IDLE -> connect();
      case READY -> sendQueued();
      case CONNECTING, NEGOTIATING, LOGGING_IN, RESTING, CLOSED -> {}
    }
  }

  private void connect() {
    state = State.CONNECTING;
    BrokerConnection made = new BrokerConnection();
    line = made;
    made.timer =
        loop.after(settings.connectTimeoutMs(), () -> made.abandon("timed out while connecting"));
    made.silence = loop.after(settings.silenceMs(), reach::silent);
    connector.network().connect(loop, address, made);
  }

  private void sendQueued() {
    BrokerConnection current = line;
    if (current != null && ready() && !queued.isEmpty() && logins.dueAgain()) {
      logIn(current);
    }
    while (current != null && current == line && ready() && !queued.isEmpty()) {
      transmit(current, queued.remove());
    }
  }

  private <R extends ResponseMessage> void transmit(
      BrokerConnection current, PendingRequest<R> pending) {
    List<Payload> frame =
        pending.encode(versions, address, ++lastCorrelationId, settings.clientId());
    if (frame == null) {
      return;
    }
    current.connection().send(frame);
    if (pending.sent == null) {
      inFlight.add(pending);
    } else {
      pending.timer.cancel();
      answers(current);
      pending.sent.run();
    }
  }

  private void timedOut(PendingRequest<?> pending) {
    String message = "no answer from %s in %d ms".formatted(address, pending.call.timeoutMs());
    if (queued.contains(pending)) {
      String known = reach.trouble(loop.nanos(), true);
      String why = known == null ? message : known;
      reach.noteFailure(known == null ? Disconnect.Kind.NO_ANSWER : reach.lastFailure());
      withThoseBehind(pending).forEach(late -> late.reply.failed(REQUEST_TIMED_OUT, why));
      return;
    }
    BrokerConnection current = line;
    if (inFlight.remove(pending) && current != null) {
      current.abandon(ErrorCode.NETWORK_EXCEPTION, Disconnect.Kind.NO_ANSWER, message);
      pending.reply.failed(REQUEST_TIMED_OUT, message);
    }
  }

  /// Removes a request from the queue together with all later ones of its API. They may depend on
  /// it, as a producer's next batch does, and must not reach the broker without it.
  private List<PendingRequest<?>> withThoseBehind(PendingRequest<?> first) {
    List<PendingRequest<?>> late = new ArrayList<>();
    for (PendingRequest<?> each : queued) {
      if (each == first || !late.isEmpty() && each.call.api() == first.call.api()) {
        each.timer.cancel();
        late.add(each);
      }
    }
    queued.removeAll(late);
    return late;
  }

  /// Handles a disconnect: pending requests fail, and the next attempt follows a backoff.
  private void lost(ErrorCode code, String reason) {
    if (state == State.CLOSED) {
      return;
    }
    BrokerConnection current = line;
    if (state != State.READY || current != null && !current.answers && !inFlight.isEmpty()) {
      reach.degraded(reason);
    }
    int failures = reach.failed();
    state = State.RESTING;
    long restMs =
        new Backoff(settings.reconnectBackoffMs(), settings.reconnectBackoffMaxMs())
            .afterMs(failures);
    loop.after(restMs, this::rested);
    drop(code, reach.message(reason));
  }

  private void rested() {
    if (state == State.RESTING) {
      state = State.IDLE;
      if (!queued.isEmpty()) {
        connect();
      }
    }
  }

  /// @param code for requests that have not left; the others may have been served
  private void drop(ErrorCode code, String message) {
    BrokerConnection current = line;
    line = null;
    if (current != null) {
      current.end(message);
    }
    List<PendingRequest<?>> unanswered = List.copyOf(inFlight);
    List<PendingRequest<?>> unsent = List.copyOf(queued);
    inFlight.clear();
    queued.clear();
    unanswered.forEach(pending -> pending.fail(ErrorCode.NETWORK_EXCEPTION, message));
    unsent.forEach(pending -> pending.fail(code, message));
  }

  private void negotiate(BrokerConnection current, short version) {
    state = State.NEGOTIATING;
    current.negotiatedVersion = version;
    current
        .connection()
        .send(
            PendingRequest.frame(
                ServedVersions.REQUEST, version, ++lastCorrelationId, settings.clientId()));
  }

  /// Stops sending for the throttle time that a quota imposes (KIP-219).
  private void throttle(BrokerConnection current, int throttleMs) {
    if (throttleMs > 0 && current == line && !muted) {
      muted = true;
      current.throttle =
          loop.after(
              throttleMs,
              () -> {
                muted = false;
                sendQueued();
              });
    }
  }

  private void negotiated(BrokerConnection current, ByteBuffer frame) {
    if (frame.remaining() < 6 || frame.getInt(0) != lastCorrelationId) {
      current.abandon("did not send a valid ApiVersions response");
      return;
    }
    ServedVersions served = ServedVersions.read(frame, current.negotiatedVersion);
    ErrorCode code = ErrorCode.of(served.apiVersions().errorCode());
    if (code == ErrorCode.UNSUPPORTED_VERSION && current.negotiatedVersion > 0) {
      negotiate(current, served.below(current.negotiatedVersion));
      return;
    }
    if (code != ErrorCode.NONE) {
      current.abandon("rejected the ApiVersions request: " + code);
      return;
    }
    versions = served;
    current.timer.cancel();
    current.silence.cancel();
    reach.reached();
    throttle(current, served.apiVersions().throttleTimeMs());
    if (logins.dueAtFirst()) {
      logIn(current);
    } else {
      state = State.READY;
      sendQueued();
    }
  }

  private void logIn(BrokerConnection current) {
    state = State.LOGGING_IN;
    long timeoutMs = settings.requestTimeoutMs();
    current.timer = loop.after(timeoutMs, () -> current.abandon("timed out during authentication"));
    Reply<Long> outcome =
        Reply.of(
            lifetimeMs -> loggedIn(current, lifetimeMs),
            (code, reason) -> current.abandon(code, Disconnect.Kind.AUTHENTICATION_FAILED, reason));
    logins.begin(new Login(current, timeoutMs, outcome), address.host());
  }

  private void loggedIn(BrokerConnection current, long lifetimeMs) {
    if (current == line) {
      current.timer.cancel();
      logins.succeeded(lifetimeMs);
      state = State.READY;
      sendQueued();
    }
  }

  /// Notes a response other than ApiVersions. Some listeners answer only that request.
  private void answers(BrokerConnection current) {
    current.answers = true;
    reach.answers();
  }

  private void answered(BrokerConnection current, ByteBuffer frame) {
    PendingRequest<?> pending = inFlight.peek();
    if (pending == null || frame.remaining() < 4 || frame.getInt(0) != pending.correlationId) {
      current.abandon("received a response with an unexpected correlation id");
      return;
    }
    inFlight.remove();
    pending.timer.cancel();
    Runnable outcome;
    try {
      ResponseMessage response = pending.read(frame);
      if (state == State.READY) {
        logins.served();
        answers(current);
      }
      throttle(current, Throttle.ms(response));
      outcome = () -> pending.complete(response);
    } catch (MalformedMessageException e) {
      String message = "%s sent a malformed response: %s".formatted(address, e.getMessage());
      current.abandon(message);
      outcome = () -> pending.reply.failed(ErrorCode.NETWORK_EXCEPTION, message);
    }
    outcome.run();
  }

  private enum State {
    IDLE,
    CONNECTING,
    NEGOTIATING,
    LOGGING_IN,
    READY,
    RESTING,
    CLOSED
  }

  /// One connection, from its opening to its close.
  private final class BrokerConnection implements ConnectionHandler, Login.Channel {
    private final FrameReader frames = ResponseFrames.reader(inFlight);
    private @Nullable Connection connection;
    private boolean ended;
    private boolean answers;
    private Loop.Timer timer = Loop.Timer.NONE;
    private Loop.Timer silence = Loop.Timer.NONE;
    private Loop.Timer throttle = Loop.Timer.NONE;
    private short negotiatedVersion;

    Connection connection() {
      return Objects.requireNonNull(connection, "not connected yet");
    }

    @Override
    public <R extends ResponseMessage> void send(Call<R> call, Reply<R> reply) {
      if (ended) {
        reply.failed(ErrorCode.NETWORK_EXCEPTION, "the connection is closed");
      } else {
        transmit(this, new PendingRequest<>(call, reply, null));
      }
    }

    @Override
    public void opened(Connection opened) {
      connection = opened;
      if (ended) {
        opened.close("the connection attempt was cancelled");
      } else {
        negotiate(this, ApiKey.API_VERSIONS.highestVersion());
      }
    }

    @Override
    public ByteBuffer readBuffer() {
      return frames.readBuffer();
    }

    @Override
    public void received(int count) {
      try {
        for (ByteBuffer frame = next(); frame != null; frame = next()) {
          if (state == State.NEGOTIATING) {
            negotiated(this, frame);
          } else {
            answered(this, frame);
          }
        }
        int bytes = frames.incompleteBytes();
        if (!ended
            && bytes > 0
            && !inFlight.isEmpty()
            && !inFlight.element().call.admits().test(bytes)) {
          // The broker is healthy: no warning that it can't be reached.
          answers(this);
          abandon("no memory for a response of " + bytes + " bytes");
        }
      } catch (MalformedMessageException e) {
        if (state == State.NEGOTIATING && ResponseFrames.isTls(frames)) {
          abandon(
              Denial.MISMATCH,
              Disconnect.Kind.TLS_FAILED,
              "speaks TLS, but security.protocol is " + connector.protocol());
        } else if (state == State.NEGOTIATING && ResponseFrames.isHttp(frames)) {
          abandon("is an HTTP server, not a broker");
        } else {
          abandon("sent malformed data: " + e.getMessage());
        }
      }
    }

    @Override
    public void drained() {}

    @Override
    public void closed(String reason) {
      closed(Disconnect.other(reason));
    }

    @Override
    public void closed(Disconnect reason) {
      boolean silent = connection != null && !answers && !ended;
      connection = null;
      if (!answers && reason.kind() == Disconnect.Kind.TLS_FAILED) {
        abandon(Denial.MISMATCH, reason.kind(), reason.message());
      } else if (silent && state == State.READY && !connector.protocol().hasSasl()) {
        logins.cut();
        doubt(reason, " at the first request; the listener may require SASL authentication");
      } else if (silent && state == State.NEGOTIATING && !connector.protocol().hasTls()) {
        doubt(reason, " before any response; the listener may require TLS");
      } else {
        abandon(ErrorCode.NETWORK_EXCEPTION, reason.kind(), reason.message());
      }
    }

    private void doubt(Disconnect reason, String hint) {
      abandon(
          ErrorCode.NETWORK_EXCEPTION, Disconnect.Kind.PROTOCOL_IN_DOUBT, reason.message() + hint);
    }

    void abandon(String reason) {
      abandon(ErrorCode.NETWORK_EXCEPTION, Disconnect.Kind.OTHER, reason);
    }

    /// Ends this connection, and notifies the link if it is the current one.
    void abandon(ErrorCode code, Disconnect.Kind kind, String reason) {
      if (!ended) {
        reach.noteFailure(kind);
        end(reason);
        lost(code, reason);
      }
    }

    void end(String reason) {
      ended = true;
      timer.cancel();
      silence.cancel();
      throttle.cancel();
      muted = false;
      if (connection != null) {
        connection.close(reason);
      }
    }

    private @Nullable ByteBuffer next() {
      int lengthMax =
          state == State.NEGOTIATING ? ServedVersions.ANSWER_BYTES_MAX : ResponseFrames.BYTES_MAX;
      return ended ? null : frames.next(lengthMax);
    }
  }
}
