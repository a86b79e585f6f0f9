package barnabas.broker.session;

import barnabas.wire.ApiKey;
import barnabas.wire.Payload;
import barnabas.wire.ResponseHeader;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The in-flight requests of one connection in arrival order, and their unsent responses. Owned by
/// the connection's session.
final class InFlight {
  private final ListenerContext listenerContext;
  private final ArrayDeque<RequestContext> requests = new ArrayDeque<>();

  /// Bytes of answers that wait for the answers to earlier requests.
  private long heldBytes;

  /// The memory of this client's unsent responses.
  private long unsentMemoryBytes;

  /// The unanswered requests that keep further ones from starting.
  private int holdingCount;

  InFlight(ListenerContext listenerContext) {
    this.listenerContext = listenerContext;
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /// Whether a request may be the one that has revoked its own client's credential.
  boolean changesCredentials() {
    return requests.stream()
        .map(RequestContext::key)
        .anyMatch(
            key ->
                key == ApiKey.ALTER_USER_SCRAM_CREDENTIALS
                    || key == ApiKey.EXPIRE_DELEGATION_TOKEN);
  }

  void add(RequestContext request) {
    requests.addLast(request);
    listenerContext.pool().requestBegins();
  }

  /// Starts no further request until this one is answered.
  void holdBackDuring(RequestContext request) {
    holdingCount++;
    request.whenAnswered(() -> holdingCount--);
  }

  /// Whether another request may start.
  ///
  /// @param queuedBytes the connection's unsent bytes
  boolean hasSpace(long queuedBytes) {
    return holdingCount == 0
        && requests.size() < listenerContext.limits().requestsInFlightMax()
        && heldBytes + queuedBytes < listenerContext.limits().queuedBytesMax()
        && (requests.isEmpty()
            || !listenerContext.pool().isShort() && !listenerContext.pool().isCrowded())
        && (unsentMemoryBytes == 0 || !listenerContext.writers().isShort());
  }

  /// Encodes a response. If too many bytes wait to be sent, the slowest reader is disconnected.
  ///
  /// @param left gets its memory when its last byte has left, for [#left]
  List<Payload> frame(
      ResponseHeader header, ResponseMessage message, short version, Consumer<ByteBuffer> left) {
    WriterPool writers = listenerContext.writers();
    long before = writers.lentBytes();
    List<Payload> frame = writers.frame(header, message, version, left);
    unsentMemoryBytes += writers.lentBytes() - before;
    if (writers.isOverfull()) {
      // The responses that are ready are sent at the end of this loop iteration.
      listenerContext.loop().post(() -> listenerContext.sessions().shed(listenerContext));
    }
    return frame;
  }

  /// Releases the memory of a response.
  void left(ByteBuffer memory) {
    unsentMemoryBytes -= memory.capacity();
    listenerContext.writers().giveBack(memory);
  }

  long unsentMemoryBytes() {
    return unsentMemoryBytes;
  }

  /// The answer to one of them is there.
  void answered(long bytes) {
    heldBytes += bytes;
  }

  /// Removes and returns the first request if it has its response; null if it has none, or there is
  /// no request.
  @Nullable RequestContext takeAnswered() {
    RequestContext first = requests.peekFirst();
    if (first == null || !first.isReady()) {
      return null;
    }
    requests.removeFirst();
    listenerContext.pool().requestsEnd(1);
    heldBytes -= first.responseBytes();
    return first;
  }

  void hurry() {
    List.copyOf(requests).forEach(RequestContext::hurry);
  }

  /// Discards the requests' responses, since the connection is closed.
  void abandon() {
    for (RequestContext request : requests) {
      request.connectionClosed();
    }
    listenerContext.pool().requestsEnd(requests.size());
    requests.clear();
  }

  static long size(List<Payload> payloads) {
    long bytes = 0;
    for (Payload payload : payloads) {
      bytes += payload.size();
    }
    return bytes;
  }

  static void releaseAll(List<Payload> payloads) {
    for (Payload payload : payloads) {
      payload.release();
    }
  }
}
