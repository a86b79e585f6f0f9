package barnabas.client;

import barnabas.sim.ports.FrameCollector;
import barnabas.sim.ports.SimNode;
import barnabas.wire.ApiKey;
import barnabas.wire.Frame;
import barnabas.wire.Payload;
import barnabas.wire.Reader;
import barnabas.wire.RequestHeader;
import barnabas.wire.RequestMessage;
import barnabas.wire.ResponseHeader;
import barnabas.wire.ResponseMessage;
import barnabas.wire.Writer;
import barnabas.world.Connection;
import barnabas.world.Loop;
import barnabas.world.Network;
import barnabas.world.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A scripted proxy between clients and a broker. For the requests of one API, it closes
/// connections, drops or changes responses, or responds itself.
final class FaultProxy {

  final Network.Address address;
  private final SimNode node;
  private final Network.Address broker;
  private final Loop loop;
  private final Map<ApiKey, ArrayDeque<Action>> scripts = new EnumMap<>(ApiKey.class);
  private final Map<ApiKey, Action> rules = new EnumMap<>(ApiKey.class);
  private final List<Seen> seen = new ArrayList<>();

  /// Listens on its node's port 9092.
  FaultProxy(SimNode node, Network.Address broker) {
    this.node = node;
    this.broker = broker;
    this.address = new Network.Address(node.name(), 9092);
    this.loop = node.loop("meddler");
    node.network()
        .listen(
            loop,
            address,
            List.of(loop),
            l -> new Session(),
            Outcome.of(
                listener -> {},
                cause -> {
                  throw new IllegalStateException(cause);
                }));
  }

  /// Does these to the next requests of the API, one each, after those that are still to come.
  void next(ApiKey api, Action... deeds) {
    scripts.computeIfAbsent(api, a -> new ArrayDeque<>()).addAll(List.of(deeds));
  }

  /// Does this to every request of the API for which there is no script, from now on.
  void always(ApiKey api, Action action) {
    rules.put(api, action);
  }

  /// The requests of an API that came by.
  List<Seen> seen(ApiKey api) {
    return seen.stream().filter(s -> s.request.apiKey() == api).toList();
  }

  private Action action(ApiKey api) {
    ArrayDeque<Action> script = scripts.get(api);
    return script == null || script.isEmpty()
        ? rules.getOrDefault(api, new Action.Pass())
        : script.remove();
  }

  /// A request that came by.
  record Seen(long nanos, short version, RequestMessage request) {}

  /// What is done to a request.
  sealed interface Action {

    /// Nothing.
    record Pass() implements Action {}

    /// The connection dies before the broker hears of it.
    record CutBefore() implements Action {}

    /// The broker does it, and the connection dies instead of the answer.
    record CutAfter() implements Action {}

    /// The broker does it, and nothing is ever answered on this connection again.
    record Silence() implements Action {}

    /// The broker does it, and its answer is changed.
    record Change(UnaryOperator<ResponseMessage> change) implements Action {}

    /// The broker doesn't hear of it.
    record Instead(Function<RequestMessage, ResponseMessage> answer) implements Action {}
  }

  /// A request that waits for its answer.
  private static final class Exchange {
    final RequestHeader header;
    final Action action;
    ResponseMessage answer;

    Exchange(RequestHeader header, Action action) {
      this.header = header;
      this.action = action;
    }
  }

  /// A client's connection and the one to the broker behind it.
  private final class Session extends FrameCollector {
    private final ArrayDeque<Exchange> exchanges = new ArrayDeque<>();
    private final List<List<Payload>> early = new ArrayList<>();
    private Connection client;
    private Connection upstream;
    private boolean deaf;
    private boolean dead;

    Session() {
      super(16 << 10);
    }

    @Override
    public void opened(Connection connection) {
      client = connection;
      node.network().connect(loop, broker, new Upstream(this));
    }

    @Override
    public void received(int count) {
      super.received(count);
      while (!dead && !frames.isEmpty()) {
        request(frames.remove());
      }
    }

    private void request(ByteBuffer frame) {
      Reader in = new Reader(frame.duplicate());
      RequestHeader header = RequestHeader.read(in);
      ApiKey api = ApiKey.of(header.apiKey());
      RequestMessage request = api.readRequest(in, header.apiVersion());
      seen.add(new Seen(node.world().nanos(), header.apiVersion(), request));
      Action action = action(api);
      Exchange exchange = new Exchange(header, action);
      exchanges.add(exchange);
      switch (action) {
        case Action.CutBefore cut -> die();
        case Action.Instead instead -> {
          exchange.answer = instead.answer().apply(request);
          passOn();
        }
        default -> forward(frame);
      }
    }

    private void forward(ByteBuffer frame) {
      ByteBuffer whole = ByteBuffer.allocate(4 + frame.remaining());
      whole.putInt(frame.remaining()).put(frame.duplicate()).flip();
      List<Payload> payloads = List.of(Payload.of(whole));
      if (upstream == null) {
        early.add(payloads);
      } else {
        upstream.send(payloads);
      }
    }

    void response(ByteBuffer frame) {
      if (deaf) {
        return;
      }
      Exchange exchange =
          exchanges.stream().filter(e -> e.answer == null).findFirst().orElseThrow();
      ApiKey api = ApiKey.of(exchange.header.apiKey());
      short version = exchange.header.apiVersion();
      Reader in = new Reader(frame);
      ResponseHeader.read(in, api.responseHeaderVersion(version));
      ResponseMessage answer = api.readResponse(in, version);
      switch (exchange.action) {
        case Action.CutAfter cut -> die();
        case Action.Silence silence -> deaf = true;
        case Action.Change change -> exchange.answer = change.change().apply(answer);
        default -> exchange.answer = answer;
      }
      passOn();
    }

    private void passOn() {
      while (!deaf && !dead && !exchanges.isEmpty() && exchanges.element().answer != null) {
        Exchange exchange = exchanges.remove();
        ResponseHeader header = new ResponseHeader(exchange.header.correlationId());
        short version = exchange.header.apiVersion();
        client.send(Frame.response(new Writer(), header, exchange.answer, version));
      }
    }

    void die() {
      if (!dead) {
        dead = true;
        client.close("meddled with");
        if (upstream != null) {
          upstream.close("meddled with");
        }
      }
    }

    @Override
    public void closed(String reason) {
      die();
    }
  }

  /// The broker's side of a session.
  private static final class Upstream extends FrameCollector {
    private final Session session;

    Upstream(Session session) {
      super(16 << 10);
      this.session = session;
    }

    @Override
    public void opened(Connection connection) {
      session.upstream = connection;
      if (session.dead) {
        connection.close("too late");
      } else {
        session.early.forEach(connection::send);
      }
    }

    @Override
    public void received(int count) {
      super.received(count);
      while (!session.dead && !frames.isEmpty()) {
        session.response(frames.remove());
      }
    }

    @Override
    public void closed(String reason) {
      session.die();
    }
  }
}
