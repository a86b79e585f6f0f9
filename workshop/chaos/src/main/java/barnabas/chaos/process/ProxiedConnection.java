package barnabas.chaos.process;

import barnabas.sim.check.Exchange;
import barnabas.sim.check.Violation;
import barnabas.sim.history.Frames;
import barnabas.sim.history.TraceFormat;
import barnabas.wire.ApiKey;
import barnabas.wire.FetchRequest;
import barnabas.wire.MalformedMessageException;
import barnabas.wire.MetadataResponse;
import barnabas.wire.ProduceRequest;
import barnabas.wire.ProduceResponse;
import barnabas.wire.Reader;
import barnabas.wire.RequestHeader;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseHeader;
import barnabas.wire.ResponseMessage;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// One client connection through the recording proxy. Two threads forward its bytes, one in each
/// direction.
final class ProxiedConnection {
  /// The requests that checkers inspect; the others are only counted.
  private static final Set<ApiKey> INSPECTED_APIS =
      EnumSet.of(
          ApiKey.PRODUCE,
          ApiKey.FETCH,
          ApiKey.METADATA,
          ApiKey.INIT_PRODUCER_ID,
          ApiKey.END_TXN,
          ApiKey.JOIN_GROUP,
          ApiKey.SYNC_GROUP,
          ApiKey.HEARTBEAT,
          ApiKey.LEAVE_GROUP,
          ApiKey.OFFSET_COMMIT,
          ApiKey.OFFSET_FETCH,
          ApiKey.SHARE_FETCH,
          ApiKey.SHARE_ACKNOWLEDGE);

  private static final int BUFFER_BYTES = 64 << 10;
  private static final short API_VERSIONS = 18;

  private final long number;
  private final Socket client;
  private final Socket broker;
  private final String brokerName;
  private final HistoryRecorder witness;
  private final MessageNormalizer dialect;
  private final FetchSession session = new FetchSession();
  private final Frames requests = new Frames();
  private final Frames answers = new Frames();
  private final Queue<PendingRequest> asked = new ConcurrentLinkedQueue<>();
  private volatile boolean dropsResponses;

  ProxiedConnection(
      long number,
      Socket client,
      Socket broker,
      HistoryRecorder witness,
      MessageNormalizer dialect) {
    this.number = number;
    this.client = client;
    this.broker = broker;
    this.brokerName = broker.getInetAddress().getHostAddress() + ":" + broker.getPort();
    this.witness = witness;
    this.dialect = dialect;
  }

  /// A request that waits for its response.
  ///
  /// @param body null if no checker needs it
  private record PendingRequest(
      String client,
      @Nullable ApiKey api,
      int key,
      short version,
      int correlationId,
      @Nullable RequestMessage body,
      long sentNanos) {
    String message() {
      return "%s v%d #%d"
          .formatted(api == null ? "api " + key : api.protocolName(), version, correlationId);
    }
  }

  /// Receives the frames of one direction.
  private interface FrameListener {
    void heard(ByteBuffer frame);
  }

  /// Passes bytes on until either side ends.
  void pass() {
    Thread back = Thread.ofVirtual().start(() -> pump(broker, client, answers, this::answered));
    pump(client, broker, requests, this::requested);
    try {
      back.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void pump(Socket from, Socket to, Frames frames, FrameListener ear) {
    byte[] bytes = new byte[BUFFER_BYTES];
    try {
      for (int count; (count = from.getInputStream().read(bytes)) >= 0; ) {
        if (dropsResponses && from.equals(broker)) {
          continue;
        }
        frames.take(ByteBuffer.wrap(bytes, 0, count));
        for (ByteBuffer frame; (frame = frames.next()) != null; ) {
          ear.heard(frame);
        }
        to.getOutputStream().write(bytes, 0, count);
      }
    } catch (IOException ended) {
      // Either side went away, which ends both.
    } catch (MalformedMessageException malformed) {
      witness.reportViolation(new Violation("messages are well formed", malformed.toString()));
    }
    close();
  }

  void close() {
    try (client) {
      broker.close();
    } catch (IOException gone) {
      // It was closed before.
    }
  }

  /// Discards all further responses. Requests still reach the broker.
  void dropResponses() {
    dropsResponses = true;
  }

  /// Ends it with RST, so that data in flight is lost.
  void reset() {
    try (client;
        broker) {
      client.setSoLinger(true, 0);
      broker.setSoLinger(true, 0);
    } catch (IOException gone) {
      // It was closed before.
    }
  }

  private void requested(ByteBuffer frame) {
    int start = frame.position();
    short key = frame.getShort(start);
    short version = frame.getShort(start + 2);
    int correlationId = frame.getInt(start + 4);
    ApiKey api = ApiKey.of(key);
    RequestMessage body = null;
    String name = "";
    if (api != null && key != API_VERSIONS && api.serves(version)) {
      Reader in = new Reader(frame);
      RequestHeader header = RequestHeader.read(in);
      name = String.valueOf(header.clientId());
      boolean heard =
          INSPECTED_APIS.contains(api) && !name.equals(RecordingProxy.UNCHECKED_CLIENT_ID);
      body = heard ? plain(api.readRequest(in, version)) : null;
    }
    PendingRequest request = new PendingRequest(name, api, key, version, correlationId, body, 0);
    if (body instanceof ProduceRequest produce && produce.acks() == 0) {
      return;
    }
    witness.requested(number, correlationId);
    asked.add(body == null ? request : leaves(request, body));
  }

  private RequestMessage plain(RequestMessage request) {
    RequestMessage named = dialect.plain(request);
    return named instanceof FetchRequest fetch ? session.whole(fetch) : named;
  }

  private PendingRequest leaves(PendingRequest request, RequestMessage body) {
    long now =
        witness.exchanged(
            () ->
                "%s > %s %s %s"
                    .formatted(request.client, brokerName, request.message(), TraceFormat.of(body)),
            nanos -> exchange(request, nanos, nanos, body, null));
    return new PendingRequest(
        request.client,
        request.api,
        request.key,
        request.version,
        request.correlationId,
        body,
        now);
  }

  private void answered(ByteBuffer frame) {
    witness.answered(number, frame.getInt(frame.position()));
    PendingRequest request = asked.poll();
    if (request == null || request.body == null || request.api == null) {
      return;
    }
    RequestMessage body = request.body;
    Reader in = new Reader(frame);
    ResponseHeader.read(in, request.api.responseHeaderVersion(request.version));
    ResponseMessage read = request.api.readResponse(in, request.version);
    if (read instanceof MetadataResponse metadata) {
      dialect.learn(metadata);
    }
    ResponseMessage response = dialect.plain(body, read);
    witness.exchanged(
        () -> "%s < %s %s".formatted(request.client, request.message(), TraceFormat.of(response)),
        nanos -> exchange(request, request.sentNanos, nanos, body, response));
    if (response instanceof ProduceResponse produced) {
      witness.batchesAcknowledged(batches(produced));
    }
  }

  private static int batches(ProduceResponse produced) {
    return (int)
        produced.responses().stream()
            .flatMap(topic -> topic.partitionResponses().stream())
            .filter(partition -> partition.errorCode() == 0)
            .count();
  }

  private Exchange exchange(
      PendingRequest request,
      long sentNanos,
      long nowNanos,
      RequestMessage body,
      @Nullable ResponseMessage response) {
    return new Exchange(
        number,
        request.client,
        brokerName,
        request.correlationId,
        sentNanos,
        nowNanos,
        request.version,
        body,
        response);
  }
}
