package barnabas.host.metrics;

import barnabas.broker.shard.TelemetrySink;
import barnabas.sockets.ProcessHeap;
import barnabas.wire.Uuid;
import barnabas.world.HeapBudget.Share;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// Keeps the last metrics that each client has pushed, until they expire. Thread-safe: its state is
/// guarded by this object, and pushes are decoded outside of the lock.
///
/// Whatever a client chooses appears only in the values of labels, so it cannot forge a metric of
/// the broker, or one of another user. Memory is counted for the page too, where every series
/// repeats its client's labels.
final class ClientMetrics implements TelemetrySink {
  static final int SERIES_OF_CLIENT_MAX = 2_000;
  private static final int CHARACTERS_MAX = 255;
  private static final int SERIES_BYTES = 200;
  private static final long BYTES_MAX = 64 << 20;
  private static final long SWEEP_NANOS = 1_000_000_000;

  private final long bytesMax;
  private final LongSupplier nanos;
  private final Map<Key, Pushed> clients =
      new TreeMap<>(Comparator.comparing(Key::principal).thenComparing(Key::instanceId));
  private long bytes;
  private long dropped;
  private long sweptNanos;

  ClientMetrics() {
    this(Math.min(BYTES_MAX, ProcessHeap.bytes(Share.CLIENT_METRICS)), System::nanoTime);
  }

  ClientMetrics(long bytesMax, LongSupplier nanos) {
    this.bytesMax = bytesMax;
    this.nanos = nanos;
    this.sweptNanos = nanos.getAsLong();
  }

  @Override
  public boolean accept(Client client, List<String> prefixes, ByteBuffer otlp, long keepMs) {
    var pushed = new Pushed(client, nanos.getAsLong() + keepMs * 1_000_000);
    boolean valid = Otlp.read(otlp, point -> pushed.add(point, prefixes));
    if (valid) {
      store(new Key(client.principal(), client.instanceId()), pushed);
    }
    return valid;
  }

  /// Adds the metrics that have not expired to a page.
  void addTo(Families families) {
    List<Pushed> current;
    synchronized (this) {
      sweep();
      current = List.copyOf(clients.values());
      families.add(Metric.CLIENT_SERIES_DROPPED, dropped);
    }
    current.forEach(each -> each.addTo(families));
  }

  /// A push that does not fit is dropped whole, so that known clients keep their series.
  private synchronized void store(Key key, Pushed pushed) {
    if (nanos.getAsLong() - sweptNanos >= SWEEP_NANOS) {
      sweep();
    }
    Pushed before = clients.get(key);
    long growth = pushed.bytes - (before == null ? 0 : before.bytes);
    dropped += pushed.dropped;
    if (bytes + growth <= bytesMax) {
      clients.put(key, pushed);
      bytes += growth;
    } else {
      dropped += pushed.values.size();
    }
  }

  private void sweep() {
    sweptNanos = nanos.getAsLong();
    clients.values().removeIf(each -> sweptNanos - each.expiryNanos >= 0);
    bytes = clients.values().stream().mapToLong(each -> each.bytes).sum();
  }

  /// Shortens a client's text, and replaces what is not printable.
  private static String printable(String text) {
    var printable = new StringBuilder();
    text.codePoints()
        .limit(CHARACTERS_MAX)
        .map(
            c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE ? '?' : c)
        .forEach(printable::appendCodePoint);
    return printable.toString();
  }

  private record Key(String principal, Uuid instanceId) {}

  private record Series(boolean counter, String name, String topic, String attributes) {}

  /// The series of one push. Not changed once it is stored.
  private static final class Pushed {
    private final Client client;
    private final String user;
    private final String clientId;
    private final long expiryNanos;
    private final Map<Series, Double> values = new LinkedHashMap<>();
    private long bytes;
    private long dropped;

    Pushed(Client client, long expiryNanos) {
      this.client = client;
      this.user = printable(client.principal());
      this.clientId = printable(client.clientId());
      this.expiryNanos = expiryNanos;
      this.bytes = SERIES_BYTES + bytesOf(client.softwareName() + client.softwareVersion());
    }

    void add(Otlp.Point point, List<String> prefixes) {
      if (values.size() == SERIES_OF_CLIENT_MAX) {
        dropped++;
        return;
      }
      // The library rejects a negative counter, and with it the whole page.
      if ((point.counter() && !(point.value() >= 0))
          || prefixes.stream().noneMatch(point.name()::startsWith)) {
        return;
      }
      String attributes =
          point.attributes().entrySet().stream()
              .filter(each -> !each.getKey().equals("topic"))
              .map(each -> each.getKey() + "=" + each.getValue())
              .collect(Collectors.joining(","));
      String topic = point.attributes().getOrDefault("topic", "");
      var series =
          new Series(
              point.counter(), printable(point.name()), printable(topic), printable(attributes));
      if (values.put(series, point.value()) == null) {
        bytes += bytesOf(series.name + series.topic + series.attributes);
      }
    }

    void addTo(Families families) {
      String id = client.instanceId().toString();
      families.add(
          Metric.CLIENT,
          1,
          user,
          clientId,
          id,
          client.softwareName(),
          client.softwareVersion(),
          client.host());
      values.forEach(
          (series, value) ->
              families.add(
                  series.counter ? Metric.CLIENT_COUNTER : Metric.CLIENT_GAUGE,
                  value.doubleValue(),
                  user,
                  clientId,
                  id,
                  series.name,
                  series.topic,
                  series.attributes));
    }

    private long bytesOf(String labels) {
      return SERIES_BYTES + 2L * (user.length() + clientId.length() + labels.length());
    }
  }
}
