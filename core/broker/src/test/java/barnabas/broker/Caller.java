package barnabas.broker;

import barnabas.sim.ports.FrameCollector;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.Frame;
import barnabas.wire.OffsetCommitRequest;
import barnabas.wire.OffsetCommitResponse;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.RequestHeader;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseHeader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Writer;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.List;

/// A simulated client connection that sends encoded messages or arbitrary bytes to a broker.
public final class Caller extends FrameCollector {
  private static final long PATIENCE_MS = 20_000;

  private final SimWorld world;
  private int lastCorrelationId;
  private final String clientId;

  Caller(SimNode from, Network.Address to) {
    this(from, to, "caller");
  }

  /// @param clientId what it calls itself
  Caller(SimNode from, Network.Address to, String clientId) {
    super(64 << 10);
    this.clientId = clientId;
    this.world = from.world();
    from.network().connect(from.loop("caller"), to, this);
    if (!world.runUntil(() -> connection != null || closed != null, PATIENCE_MS)) {
      throw new AssertionError("no connection");
    }
  }

  /// Sends a request and waits for its response.
  public <R extends ResponseMessage> R call(RequestMessage request, int version, Class<R> kind) {
    int correlationId = send(request, version);
    return kind.cast(await(request.apiKey(), version, correlationId));
  }

  public <R extends ResponseMessage> R call(RequestMessage request, Class<R> kind) {
    return call(request, request.apiKey().highestVersion(), kind);
  }

  /// Returns the error of the first partition.
  ErrorCode commit(OffsetCommitRequest request, int version) {
    OffsetCommitResponse response = call(request, version, OffsetCommitResponse.class);
    return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
  }

  /// Sends a request; its correlation id is the result.
  public int send(RequestMessage request, int version) {
    int correlationId = ++lastCorrelationId;
    RequestHeader header =
        new RequestHeader(request.apiKey().id(), (short) version, correlationId, clientId);
    sendBytes(bytes(Frame.request(new Writer(), header, request)));
    return correlationId;
  }

  /// The bytes of a request with its length in front.
  static ByteBuffer frame(RequestMessage request, int version, int correlationId) {
    RequestHeader header =
        new RequestHeader(request.apiKey().id(), (short) version, correlationId, "caller");
    return bytes(Frame.request(new Writer(), header, request));
  }

  void sendBytes(ByteBuffer bytes) {
    connection.send(List.of(Payload.of(bytes)));
  }

  /// Waits for the next response, which must be that one.
  ResponseMessage await(ApiKey key, int version, int correlationId) {
    ByteBuffer frame = awaitFrame();
    Reader in = new Reader(frame);
    ResponseHeader header = ResponseHeader.read(in, key.responseHeaderVersion((short) version));
    if (header.correlationId() != correlationId) {
      throw new AssertionError(header.correlationId() + " came instead of " + correlationId);
    }
    return key.readResponse(in, (short) version);
  }

  /// Waits for that response, or null if the broker closes the connection instead. A request that
  /// wants no answer gets none within the time.
  ResponseMessage awaitOrClosed(ApiKey key, int version, int correlationId) {
    world.runUntil(() -> !frames.isEmpty() || closed != null, 310_000);
    return frames.isEmpty() ? null : await(key, version, correlationId);
  }

  /// Waits for the bytes of the next response.
  ByteBuffer awaitFrame() {
    if (!world.runUntil(() -> !frames.isEmpty() || closed != null, PATIENCE_MS)) {
      throw new AssertionError("no response");
    }
    if (frames.isEmpty()) {
      throw new AssertionError("closed: " + closed);
    }
    return frames.removeFirst();
  }

  boolean hasFrame() {
    return !frames.isEmpty();
  }

  /// Waits until the broker has closed the connection.
  boolean awaitClosed() {
    return world.runUntil(() -> closed != null, PATIENCE_MS);
  }

  boolean isClosed() {
    return closed != null;
  }

  void close() {
    connection.close("the test is over");
  }

  /// Stops reading, so that the broker's answers pile up.
  void pause() {
    connection.pauseReading();
  }

  void resume() {
    connection.resumeReading();
  }

  private static ByteBuffer bytes(List<Payload> payloads) {
    int size = payloads.stream().mapToInt(Payload::size).sum();
    ByteBuffer all = ByteBuffer.allocate(size);
    for (Payload payload : payloads) {
      all.put(((Payload.Memory) payload).bytes().duplicate());
    }
    return all.flip();
  }
}
