package barnabas.client;

import barnabas.wire.ErrorCode;
import barnabas.wire.Frame;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.RequestHeader;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseHeader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Writer;
import barnabas.world.Loop;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A queued or in-flight request. Owned by its link.
final class PendingRequest<R extends ResponseMessage> {
  final Call<R> call;
  final Reply<R> reply;

  /// For a request that is not answered: runs once it is on the connection.
  final @Nullable Runnable sent;

  Loop.Timer timer = Loop.Timer.NONE;
  int correlationId;
  short version;

  PendingRequest(Call<R> call, Reply<R> reply, @Nullable Runnable sent) {
    this.call = call;
    this.reply = reply;
    this.sent = sent;
  }

  static List<Payload> frame(
      RequestMessage body, short version, int correlationId, String clientId) {
    var header = new RequestHeader(body.apiKey().id(), version, correlationId, clientId);
    return Frame.request(new Writer(), header, body);
  }

  /// Encodes it for a broker, or else fails it and returns null.
  @Nullable List<Payload> encode(
      ServedVersions served, Network.Address broker, int id, String clientId) {
    int chosen = served.of(call);
    if (chosen == ServedVersions.NONE) {
      fail(
          ErrorCode.UNSUPPORTED_VERSION,
          "%s does not support the required version of %s".formatted(broker, call.api()));
      return null;
    }
    version = (short) chosen;
    correlationId = id;
    try {
      return frame(call.body().at(version), version, id, clientId);
    } catch (IllegalArgumentException e) {
      // Such as a name that is too long for the protocol.
      fail(ErrorCode.INVALID_REQUEST, "the request can't be sent: " + e.getMessage());
      return null;
    }
  }

  ResponseMessage read(ByteBuffer frame) {
    Reader in = new Reader(frame);
    ResponseHeader.read(in, call.api().responseHeaderVersion(version));
    return call.api().readResponse(in, version);
  }

  void complete(ResponseMessage response) {
    reply.answered(call.answer().cast(response));
  }

  void fail(ErrorCode code, String message) {
    timer.cancel();
    reply.failed(code, message);
  }
}
