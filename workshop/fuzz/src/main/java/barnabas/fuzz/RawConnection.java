package barnabas.fuzz;

import barnabas.sim.ports.FrameCollector;
import barnabas.sim.ports.SimNode;
import barnabas.sim.ports.SimWorld;
import barnabas.wire.ApiKey;
import barnabas.wire.ErrorCode;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.ResponseHeader;
import barnabas.wire.ResponseMessage;
import barnabas.world.Network;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A simulated client connection that sends arbitrary bytes and collects the response frames.
final class RawConnection extends FrameCollector {
  private static final long PATIENCE_MS = 4_000;

  private final SimWorld world;

  RawConnection(SimWorld world, Network.Address to) {
    super(1 << 10);
    this.world = world;
    SimNode machine = world.node("client");
    machine.network().connect(machine.loop("loop"), to, this);
    Invariants.require(
        world.runUntil(() -> connection != null, PATIENCE_MS), "the broker accepts connections");
  }

  void send(byte[] bytes) {
    if (connection != null && closed == null && bytes.length > 0) {
      connection.send(List.of(Payload.of(ByteBuffer.wrap(bytes))));
    }
  }

  /// The next frame, null if none arrives soon.
  @Nullable ByteBuffer receive() {
    world.runUntil(() -> closed != null || !frames.isEmpty(), PATIENCE_MS);
    return frames.poll();
  }

  /// Sends a request. Its response must be readable to the last byte; null if none arrives soon.
  @Nullable ResponseMessage call(byte[] request) {
    send(Inputs.framed(request));
    ByteBuffer frame = receive();
    if (frame == null) {
      return null;
    }
    ByteBuffer asked = ByteBuffer.wrap(request);
    ApiKey api = Objects.requireNonNull(ApiKey.of(asked.getShort()));
    short version = asked.getShort();
    if (api == ApiKey.API_VERSIONS
        && frame.getShort(Integer.BYTES) == ErrorCode.UNSUPPORTED_VERSION.code()) {
      version = 0;
    }
    Reader in = new Reader(frame);
    ResponseHeader header = ResponseHeader.read(in, api.responseHeaderVersion(version));
    Invariants.require(header.correlationId() == asked.getInt(), "a response matches its request");
    ResponseMessage response = api.readResponse(in, version);
    in.end();
    return response;
  }

  boolean closesWithin(long ms) {
    return world.runUntil(() -> closed != null, ms);
  }
}
