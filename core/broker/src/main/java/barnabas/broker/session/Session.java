package barnabas.broker.session;

import barnabas.auth.Audit;
import barnabas.auth.Principal;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.Payload;
import barnabas.world.Certificate;
import barnabas.world.Connection;
import barnabas.world.ConnectionHandler;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client connection: it reads requests, and sends the responses in request order. Owned by its
/// loop.
///
/// Up to [SessionLimits#requestsInFlightMax] requests may be in flight. The session stops reading,
/// as backpressure, at that limit, while too many bytes wait to be sent, or while a request waits
/// for memory. While the loop is short of memory, only a session with no request in flight starts
/// one, so that all clients make some progress.
///
/// Its principal comes from a [Login] if the listener has SASL, else from the client's certificate.
/// A [SessionMove] may end it, and continue its connection with a new session on another loop.
public final class Session implements ConnectionHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Session.class);

  /// The most requests that are started, and the longest time, before the session yields the loop.
  private static final int BEGUN_AT_ONCE_MAX = 16;

  private static final long BEGINNING_NANOS_MAX = 100_000;

  private final ListenerContext listenerContext;
  private final FrameReader frames;
  private final Admission admission;
  private final SessionTimeouts pace;
  private final InFlight inFlight;
  private final Attachments attachments = new Attachments();
  private final @Nullable SessionMove move;
  final @Nullable ImpersonatedUser impersonated;
  private @Nullable SessionState inherited;
  @Nullable Connection connection;
  private @Nullable Login login;
  private Principal principal = Principal.ANONYMOUS;
  private Redirects redirects = new Redirects();
  private boolean pumping;
  private boolean pumpsLater;
  private boolean yields;
  private boolean paused;
  private boolean closing;
  private boolean ending;

  /// @param listenerContext the state that all sessions of a listener on this loop share
  public Session(ListenerContext listenerContext) {
    this(listenerContext, null, null);
  }

  /// A session for a user whom a node has authenticated. It stays on its loop.
  public static Session onBehalfOf(ImpersonatedUser user, ListenerContext listenerContext) {
    return new Session(listenerContext, null, user);
  }

  /// @param inherited null unless the connection comes from another loop
  Session(ListenerContext listenerContext, @Nullable SessionState inherited) {
    this(listenerContext, inherited, null);
  }

  private Session(
      ListenerContext listenerContext,
      @Nullable SessionState inherited,
      @Nullable ImpersonatedUser impersonated) {
    this.impersonated = impersonated;
    this.inherited = inherited;
    this.listenerContext = listenerContext;
    this.frames =
        new FrameReader(
            listenerContext.pool(),
            listenerContext.limits().frameBytesMax(),
            () -> listenerContext.loop().atTurnEnd(this::pump));
    this.admission = new Admission(listenerContext, this, inherited == null);
    this.pace = new SessionTimeouts(listenerContext);
    this.inFlight = new InFlight(listenerContext);
    this.move = impersonated == null ? SessionMove.of(this, inherited) : null;
  }

  @Override
  public void opened(Connection opened) {
    connection = opened;
    listenerContext.sessions().admit(this);
    if (inherited != null) {
      resume(opened, inherited);
      inherited = null;
      return;
    }
    if (LOG.isDebugEnabled()) {
      LOG.debug("{}: connected", whoAndWhere());
    }
    Certificate certificate = opened.peerCertificate();
    if (impersonated != null) {
      principal = impersonated.identity().principal();
    } else if (listenerContext.security().protocol().hasSasl()) {
      login = new Login(this, opened);
      frames.continueWith(
          authenticationContext().enter(this), listenerContext.security().limits().frameBytesMax());
    } else if (certificate != null) {
      CertificateLogin.authenticate(this, certificate);
    }
    admission.arrive();
    readOrPause();
  }

  private void resume(Connection opened, SessionState state) {
    principal = state.principal();
    login = state.login() == null ? null : new Login(this, opened, state.login());
    redirects = state.redirects();
    frames.beginWith(state.unread());
    pace.resume(state.heardNanos());
    Objects.requireNonNull(move).arrived(state);
  }

  /// The client has proved who it is.
  void identify(Principal proved) {
    principal = proved;
    frames.continueWith(listenerContext.pool(), listenerContext.limits().frameBytesMax());
  }

  /// The client's principal; anonymous without SASL or a certificate.
  public Principal principal() {
    return principal;
  }

  /// Null if the listener has no SASL.
  public @Nullable Login login() {
    return login;
  }

  /// Whether the client has yet to authenticate.
  boolean isForeign() {
    return login != null && !login.isGranted();
  }

  public AuthenticationContext authenticationContext() {
    return listenerContext.authenticationContext();
  }

  public Audit audit() {
    return authenticationContext().audit();
  }

  Audit.Actor who(String claimed, String clientId) {
    return new Audit.Actor(
        claimed, client(), impersonated == null ? listener() : ImpersonatedUser.LISTENER, clientId);
  }

  /// Requests may begin, or begin again.
  void admissionOpened() {
    pace.heard(listenerContext.loop().nanos());
    pump();
  }

  @Override
  public ByteBuffer readBuffer() {
    return frames.target();
  }

  @Override
  public void received(int count) {
    long nowNanos = listenerContext.loop().nanos();
    pace.heard(nowNanos);
    boolean wasInFrame = frames.inFrame(count);
    long given = frames.given();
    pump();
    if (wasInFrame && frames.given() == given) {
      pace.frameGrows(count);
    } else {
      pace.frameBegins(nowNanos);
    }
  }

  @Override
  public void drained() {
    if (ending) {
      closeOnceSent();
    } else {
      pump();
    }
  }

  @Override
  public void closed(String reason) {
    closing = true;
    if (LOG.isDebugEnabled()) {
      LOG.debug("{}: connection ended: {}", whoAndWhere(), reason);
    }
    listenerContext.sessions().dismiss(this);
    admission.close();
    if (login != null) {
      login.close();
    }
    frames.close();
    inFlight.abandon();
    attachments.close();
  }

  public Redirects redirects() {
    return redirects;
  }

  /// The state that APIs keep with this connection.
  public Attachments attachments() {
    return attachments;
  }

  /// Notes that a produce or fetch request uses a partition of the loop with this number.
  public void usesPartitionOn(int loop) {
    if (move != null) {
      move.usesPartitionOn(loop);
    }
  }

  /// Whether a [SessionState] can hold all of its state, given that no request is in flight.
  boolean isMovable(int unreadBytesMax) {
    return admission.isOpen()
        && (login == null || login.isSettled())
        && frames.isMovable(unreadBytesMax);
  }

  /// Ends this session, whose connection is detached.
  SessionState leave(int firstLoop, long windowMs) {
    var state =
        new SessionState(
            principal,
            login == null ? null : login.state(),
            frames.unread(),
            attachments.leave(),
            pace.heardNanos(),
            redirects,
            firstLoop,
            windowMs);
    closed("it continues on another loop");
    return state;
  }

  /// The other end, for logs.
  String client() {
    return connection == null ? "?" : remote(connection).toString();
  }

  /// The peer's address and the listener, for logs.
  String whoAndWhere() {
    return client() + " on " + listener();
  }

  /// The client's address, without its port.
  public String host() {
    return connection == null ? "?" : remote(connection).host();
  }

  private Network.Address remote(Connection open) {
    return impersonated == null ? open.remote() : impersonated.address();
  }

  /// The client's host, as Kafka writes it for members of groups: `/127.0.0.1`.
  public String clientHost() {
    return "/" + host();
  }

  /// The name of the client's listener.
  public String listener() {
    return listenerContext.listener();
  }

  /// Closes the connection and drops the unsent responses. In-flight requests continue, and their
  /// responses are discarded.
  public void close(String reason) {
    if (!closing && connection != null) {
      closing = true;
      connection.close(reason);
    }
  }

  /// Starts no further request for this long.
  void mute(int ms) {
    admission.mute(ms);
  }

  ListenerContext listenerContext() {
    return listenerContext;
  }

  InFlight inFlight() {
    return inFlight;
  }

  /// Holds the memory of the frame that is being begun.
  Chunk holdChunk() {
    return frames.holdChunk();
  }

  /// When the last bytes arrived.
  long heardNanos() {
    return pace.heardNanos();
  }

  /// Whether the connection is closing, so that no more responses are expected.
  public boolean isClosing() {
    return closing || ending;
  }

  /// Closes the connection because of invalid or missing input, and logs the reason.
  void refuse(String reason) {
    if (!closing) {
      listenerContext.refusals().closed(whoAndWhere(), reason);
    }
    close(reason);
  }

  /// Closes the connection if a frame is arriving too slowly, or if it has been idle for too long.
  void sweep(long nowNanos) {
    String fault = null;
    if (frames.inFrame(0) && !paused) {
      fault = pace.slowness(nowNanos);
    } else if (frames.isWaiting() && !admission.isMuted()) {
      fault = pace.starvation(nowNanos);
    }
    if (fault != null) {
      refuse(fault);
    } else if (inFlight.isEmpty() && !admission.isMuted() && pace.isIdle(nowNanos)) {
      close("idle");
    }
  }

  /// A response of this size is ready: sends all ready responses, up to the first request that has
  /// none yet.
  void answered(long bytes) {
    Connection open = connection;
    if (closing || open == null) {
      return;
    }
    inFlight.answered(bytes);
    for (RequestContext first = inFlight.takeAnswered();
        first != null;
        first = inFlight.takeAnswered()) {
      List<Payload> response = first.takeResponse();
      if (!response.isEmpty()) {
        open.send(response);
      }
      if (first.isLast()) {
        end();
        return;
      }
    }
    if (inFlight.isEmpty()) {
      frames.rest();
    }
    if (paused) {
      pumpLater();
    }
    if (move != null) {
      move.checkOnceSent();
    }
  }

  /// Closes the connection once the ready responses are sent; no further ones are.
  private void end() {
    ending = true;
    inFlight.abandon();
    readOrPause();
    listenerContext.loop().atTurnEnd(this::closeOnceSent);
  }

  private void closeOnceSent() {
    Connection open = connection;
    if (open != null && open.queuedBytes() == 0) {
      close("its last response was sent");
    }
  }

  /// Handles the frames that are there, as far as the bounds let it.
  void pump() {
    if (move != null && connection != null && !pumping && !isClosing()) {
      move.moveIfReady(connection);
    }
    if (pumping || closing || ending) {
      return;
    }
    pumping = true;
    yields = false;
    long before = frames.given();
    try {
      beginSome();
    } catch (MalformedFrameException | MalformedMessageException malformed) {
      refuse(String.valueOf(malformed.getMessage()));
    } finally {
      pumping = false;
    }
    readOrPause();
    if (paused && frames.given() > before) {
      pumpLater();
    } else if (paused && connection != null && connection.queuedBytes() > 0) {
      listenerContext.loop().atTurnEnd(this::pumpOnceSent);
    }
  }

  /// `drained` is not called if the write at the end of this loop iteration sends all responses.
  private void pumpOnceSent() {
    if (connection != null && connection.queuedBytes() == 0) {
      pumpLater();
    }
  }

  private void beginSome() {
    long beganNanos = listenerContext.loop().nanos();
    long nowNanos = beganNanos;
    int begun = 0;
    while (mayBegin()) {
      boolean enough = begun >= BEGUN_AT_ONCE_MAX || nowNanos - beganNanos > BEGINNING_NANOS_MAX;
      if (enough && frames.inFrame(0)) {
        yields = true;
        return;
      }
      ByteBuffer frame = frames.next(login != null && login.expectsBareToken());
      if (frame == null) {
        return;
      }
      nowNanos = begin(frame, nowNanos);
      begun++;
    }
  }

  private boolean mayBegin() {
    Connection open = connection;
    return !closing
        && !ending
        && admission.isOpen()
        && (move == null || !move.isHolding())
        && (login == null || !login.isBusy())
        && open != null
        && listenerContext.sessions().isOpen()
        && inFlight.hasSpace(open.queuedBytes());
  }

  private void readOrPause() {
    Connection open = connection;
    if (closing || open == null) {
      return;
    }
    boolean pause = frames.isWaiting() || yields || !mayBegin();
    if (pause && !paused) {
      paused = true;
      open.pauseReading();
      frames.rest();
    } else if (!pause && paused) {
      paused = false;
      pace.frameBegins(listenerContext.loop().nanos());
      open.resumeReading();
    }
  }

  /// Continues in a later loop iteration, so that others run first. The queued responses may all be
  /// sent at the end of this iteration, and then `drained` is never called.
  void pumpLater() {
    if (!pumpsLater) {
      pumpsLater = true;
      listenerContext.loop().post(this::pumpNow);
    }
  }

  private void pumpNow() {
    pumpsLater = false;
    pump();
  }

  /// @return the time afterwards
  private long begin(ByteBuffer frame, long nowNanos) {
    if (login != null && login.expectsBareToken()) {
      login.bareToken(frame);
      return listenerContext.loop().nanos();
    }
    RequestContext request = RequestContext.parse(this, frame, nowNanos);
    inFlight.add(request);
    if (login == null || login.admits(request, nowNanos)) {
      listenerContext.requests().handle(request);
    }
    long handledNanos = listenerContext.loop().nanos();
    request.timeline().handled(handledNanos);
    if (move != null) {
      move.requestBegan(handledNanos);
    }
    return handledNanos;
  }
}
