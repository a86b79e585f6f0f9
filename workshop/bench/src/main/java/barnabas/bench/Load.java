package barnabas.bench;

import barnabas.bench.load.ExpectedResponse;
import barnabas.bench.load.Latencies;
import barnabas.bench.load.Link;
import barnabas.bench.load.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A closed-loop load generator for prebuilt requests: each connection sends its next request when
/// a response arrives. It uses few threads, to leave the CPU to the broker.
final class Load implements AutoCloseable {

  /// The results of the measured period.
  ///
  /// @param requests the number of completed requests
  /// @param answeredBytes including length prefixes
  /// @param p50Micros from sending to the last byte of the response
  record Measured(
      long requests,
      long answeredBytes,
      double seconds,
      Meter.Usage usage,
      double p50Micros,
      double p99Micros) {}

  private static final int SELECT_MS = 100;
  private static final double STALL_SECONDS_MAX = 60;

  private final List<Driver> drivers = new ArrayList<>();
  private final List<Link> links = new ArrayList<>();

  Load() throws IOException {
    this(1);
  }

  /// @param threads among which the connections are divided
  Load(int threads) throws IOException {
    for (int i = 0; i < threads; i++) {
      drivers.add(new Driver(Selector.open(), new ArrayList<>(), new Latencies()));
    }
  }

  /// Adds a connection.
  ///
  /// @param requests that it goes round
  /// @param underWay how many of them wait for their answers at a time
  void connect(
      InetSocketAddress address, List<ByteBuffer> requests, int underWay, ExpectedResponse expected)
      throws IOException {
    SocketChannel channel = SocketChannel.open(address);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.configureBlocking(false);
    Driver driver = nextDriver();
    var link = new Link(channel, requests, underWay, expected, driver.latencies);
    links.add(link);
    channel.register(driver.selector, SelectionKey.OP_READ, link);
  }

  /// Adds a connection to a stage's broker, over TLS if the stage has that.
  void connect(
      MeasurementContext stage, List<ByteBuffer> requests, int underWay, ExpectedResponse expected)
      throws IOException {
    connect(stage.address(), stage.tls(), requests, underWay, expected);
  }

  /// Connections with TLS block, and are served in turn.
  void connect(
      InetSocketAddress address,
      @Nullable Tls tls,
      List<ByteBuffer> requests,
      int underWay,
      ExpectedResponse expected)
      throws IOException {
    if (tls == null) {
      connect(address, requests, underWay, expected);
      return;
    }
    Driver driver = nextDriver();
    var link =
        new Link(
            tls.connect(new Socket(), address), requests, underWay, expected, driver.latencies);
    links.add(link);
    driver.blocking.add(link);
  }

  private Driver nextDriver() {
    return drivers.get(links.size() % drivers.size());
  }

  /// Keeps all connections busy for a while. Loads that alternate with it find no request in
  /// flight.
  ///
  /// @return the seconds that this load has run
  private double run(double seconds, Turns turns) throws IOException {
    drivers.forEach(driver -> driver.latencies.clear());
    double ran = 0;
    while (ran < seconds) {
      long began = System.nanoTime();
      keepBusy(Math.min(turns.seconds(), seconds - ran));
      if (turns.alternate()) {
        drain();
      }
      ran += (System.nanoTime() - began) / 1e9;
      turns.pass();
    }
    return ran;
  }

  private void drain() throws IOException {
    for (Link link : links) {
      link.finish();
    }
  }

  private void keepBusy(double seconds) throws IOException {
    long end = System.nanoTime() + (long) (seconds * 1e9);
    if (drivers.size() == 1) {
      drivers.getFirst().runUntil(end);
      return;
    }
    try (var threads = Executors.newCachedThreadPool()) {
      List<Future<Driver>> running =
          drivers.stream().map(driver -> threads.submit(() -> driver.runUntil(end))).toList();
      for (Future<Driver> each : running) {
        each.get();
      }
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException(interrupted);
    }
  }

  private static void ready(SelectionKey key) {
    try {
      if (key.isReadable()) {
        ((Link) key.attachment()).receive();
      }
      turn(key);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static void turn(SelectionKey key) throws IOException {
    boolean all = ((Link) key.attachment()).send();
    int wanted = all ? SelectionKey.OP_READ : SelectionKey.OP_READ | SelectionKey.OP_WRITE;
    if (key.interestOps() != wanted) {
      key.interestOps(wanted);
    }
  }

  /// Runs until at least this many requests are answered.
  void complete(long requests) throws IOException {
    long progressNanos = System.nanoTime();
    while (answered() < requests) {
      long before = answered();
      keepBusy(SELECT_MS / 1e3);
      if (answered() > before) {
        progressNanos = System.nanoTime();
      } else if (System.nanoTime() - progressNanos > STALL_SECONDS_MAX * 1e9) {
        throw new IOException("the broker does not respond");
      }
    }
    drain();
  }

  /// Warms up, and then measures.
  Measured measure(MeasurementContext stage) throws IOException, InterruptedException {
    return measure(stage.meter(), stage.warmSeconds(), stage.seconds(), stage.turns());
  }

  Measured measure(Meter meter, double warmSeconds, double wantedSeconds, Turns turns)
      throws IOException, InterruptedException {
    run(warmSeconds, turns);
    flush(meter);
    long requestsBefore = answered();
    long bytesBefore = links.stream().mapToLong(Link::answeredBytes).sum();
    Meter.Reading before = meter.begin();
    double seconds = run(wantedSeconds, turns);
    flush(meter);
    Meter.Usage usage = meter.end(before);
    var latencies = new Latencies();
    drivers.forEach(driver -> latencies.addAll(driver.latencies));
    return new Measured(
        answered() - requestsBefore,
        links.stream().mapToLong(Link::answeredBytes).sum() - bytesBefore,
        meter.volume() == null ? seconds : usage.seconds(),
        turns.alternate() ? usage.ofBrokersAlone() : usage,
        latencies.micros(0.5),
        latencies.micros(0.99));
  }

  private void flush(Meter meter) throws IOException, InterruptedException {
    if (meter.volume() != null) {
      drain();
      meter.flushVolumes();
    }
  }

  private long answered() {
    return links.stream().mapToLong(Link::answered).sum();
  }

  @Override
  public void close() throws IOException {
    for (Link link : links) {
      link.channel().close();
    }
    for (Driver driver : drivers) {
      driver.selector.close();
    }
  }

  /// Sends a request repeatedly, one after the other, on a connection of its own.
  ///
  /// @param verify checks each response, without its length, and throws if it is not a success
  static void exchange(
      InetSocketAddress address, ByteBuffer request, int times, Consumer<ByteBuffer> verify)
      throws IOException {
    try (SocketChannel channel = SocketChannel.open(address)) {
      exchange(channel, request, times, verify);
    }
  }

  /// The same on a connection that is open.
  static void exchange(
      ByteChannel channel, ByteBuffer request, int times, Consumer<ByteBuffer> verify)
      throws IOException {
    for (int i = 0; i < times; i++) {
      ByteBuffer out = request.duplicate();
      while (out.hasRemaining()) {
        channel.write(out);
      }
      ByteBuffer length = fill(channel, ByteBuffer.allocate(Integer.BYTES));
      verify.accept(fill(channel, ByteBuffer.allocate(length.getInt())));
    }
  }

  private static ByteBuffer fill(ByteChannel channel, ByteBuffer target) throws IOException {
    while (target.hasRemaining()) {
      if (channel.read(target) < 0) {
        throw new IOException("the broker closed the connection");
      }
    }
    return target.flip();
  }

  /// The connections of one thread. Owned by that thread while the load runs.
  private record Driver(Selector selector, List<Link> blocking, Latencies latencies) {
    Driver runUntil(long endNanos) throws IOException {
      for (SelectionKey key : selector.keys()) {
        turn(key);
      }
      while (System.nanoTime() < endNanos) {
        if (blocking.isEmpty()) {
          selector.select(Load::ready, SELECT_MS);
        }
        for (Link link : blocking) {
          link.awaitAnswer();
          link.send();
        }
      }
      return this;
    }
  }
}
