package barnabas.broker.api.telemetry;

import barnabas.auth.Bytes;
import barnabas.broker.api.common.Handler;
import barnabas.broker.session.RequestContext;
import barnabas.broker.shard.Shard;
import barnabas.broker.shard.TelemetrySink;
import barnabas.metadata.config.MetricsSubscription;
import barnabas.record.Compression;
import barnabas.record.MalformedBatchException;
import barnabas.record.OversizedBatchException;
import barnabas.record.UnusableCodecException;
import barnabas.wire.ErrorCode;
import barnabas.wire.PushTelemetryRequest;
import barnabas.wire.PushTelemetryResponse;
import barnabas.wire.Reader;
import barnabas.wire.ResponseMessage;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;

/// PushTelemetry, key 72, version 0: receives a client's metrics (KIP-714).
///
/// `telemetry.max.bytes` also limits the decompressed size.
final class PushTelemetryHandler implements Handler {
  /// The bounds of the pushes that wait. One is decoded at a time, which leaves the other worker
  /// threads to records.
  private static final int WAITING_MAX = 1_024;

  private static final long WAITING_BYTES_MAX = 1 << 20;

  /// Long enough for a scrape to see the last push of a client.
  private static final long KEEP_MS_MIN = 60_000;

  private static final int KEEP_INTERVALS = 3;

  private final Shard shard;
  private final Subscriptions subscriptions;

  /// The first is being decoded. Owned by the shard's loop.
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);

  private long waitingBytes;

  PushTelemetryHandler(Shard shard, Subscriptions subscriptions) {
    this.shard = shard;
    this.subscriptions = subscriptions;
  }

  @Override
  public void handle(RequestContext context) {
    var request = PushTelemetryRequest.read(context.body(), context.version());
    if (request.clientInstanceId().isZero()) {
      answer(context, ErrorCode.INVALID_REQUEST);
      return;
    }
    ClientInstance client = subscriptions.instance(context, request.clientInstanceId());
    ErrorCode error =
        client.admitPush(request.subscriptionId(), request.terminating(), subscriptions.nanos());
    if (error != ErrorCode.NONE) {
      answer(context, error);
    } else if (request.compressionType() < 0 || request.compressionType() > Compression.ZSTD.id()) {
      client.askAgain();
      answer(context, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
    } else if (request.metrics().remaining() > subscriptions.bytesMax()) {
      answer(context, ErrorCode.TELEMETRY_TOO_LARGE);
    } else if (!request.metrics().hasRemaining() || client.wanted().metrics().isEmpty()) {
      answer(context, ErrorCode.NONE);
    } else if (waiting.size() >= WAITING_MAX || waitingBytes >= WAITING_BYTES_MAX) {
      answer(context, ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    } else {
      enqueue(new Waiting(context, push(context, request, client.wanted())));
    }
  }

  @Override
  public ResponseMessage failure(Reader body, short version, ErrorCode error, String message) {
    return PushTelemetryResponse.DEFAULT.withErrorCode(error.code());
  }

  private Push push(
      RequestContext context, PushTelemetryRequest request, ClientInstance.Wanted wanted) {
    long keepMs = request.terminating() ? 0 : (long) KEEP_INTERVALS * wanted.intervalMs();
    return new Push(
        Subscriptions.client(context, request.clientInstanceId()),
        wanted.metrics().contains(MetricsSubscription.ALL) ? List.of("") : wanted.metrics(),
        Compression.of(request.compressionType()),
        ByteBuffer.wrap(Bytes.copy(request.metrics())),
        Math.max(KEEP_MS_MIN, keepMs));
  }

  private void enqueue(Waiting next) {
    waiting.addLast(next);
    waitingBytes += next.push.bytes.capacity();
    if (waiting.size() == 1) {
      decodeFirst();
    }
  }

  private void decodeFirst() {
    Waiting first = waiting.getFirst();
    TelemetrySink sink = shard.telemetrySink();
    int bytesMax = subscriptions.bytesMax();
    first
        .context
        .session()
        .authenticationContext()
        .work()
        .run(
            shard.loop(),
            () -> first.push.deliver(sink, bytesMax),
            error -> {
              waitingBytes -= waiting.removeFirst().push.bytes.capacity();
              if (!waiting.isEmpty()) {
                decodeFirst();
              }
              first.context.step(() -> answer(first.context, error));
            });
  }

  private static void answer(RequestContext context, ErrorCode error) {
    context.answer(PushTelemetryResponse.DEFAULT.withErrorCode(error.code()));
  }

  private record Waiting(RequestContext context, Push push) {}

  /// A push as a worker thread gets it.
  private record Push(
      TelemetrySink.Client client,
      List<String> prefixes,
      Compression codec,
      ByteBuffer bytes,
      long keepMs) {

    ErrorCode deliver(TelemetrySink sink, int bytesMax) {
      try {
        return sink.accept(client, prefixes, codec.decompress(bytes, bytesMax), keepMs)
            ? ErrorCode.NONE
            : ErrorCode.INVALID_RECORD;
      } catch (OversizedBatchException _) {
        return ErrorCode.TELEMETRY_TOO_LARGE;
      } catch (MalformedBatchException | UnusableCodecException _) {
        return ErrorCode.INVALID_RECORD;
      }
    }
  }
}
