package barnabas.buckets.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;

/// A bucket in memory on loopback, with the peculiarities of some S3 servers. Thread-safe.
final class ImitatedS3 implements AutoCloseable {
  private static final int PAGE_NAMES = 2;

  final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  /// The status for a conditional write to an existing object: 200 ignores the condition.
  volatile int conditionStatus = 412;

  /// Changes each page of a listing.
  volatile UnaryOperator<String> listing = page -> page;

  volatile boolean ignoresStartAfter;
  volatile boolean isVersioned;
  volatile boolean hidesSettings;
  volatile String lifecycleRules = "";

  private final HttpServer server;

  ImitatedS3() throws IOException {
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    server = HttpServer.create(anyPort, 0, "/", this::serve);
    server.start();
  }

  String url() {
    return "s3://bucket/p?region=here&endpoint=http://127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String key = exchange.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
      byte[] body = exchange.getRequestBody().readAllBytes();
      if (isVersioned) {
        exchange.getResponseHeaders().add("x-amz-version-id", "1");
      }
      switch (key.isEmpty() ? "BUCKET" : exchange.getRequestMethod()) {
        case "BUCKET" -> serveBucket(exchange);
        case "PUT" -> {
          boolean isConditional = exchange.getRequestHeaders().containsKey("If-None-Match");
          boolean applies = conditionStatus == 501 || objects.containsKey(key);
          if (isConditional && applies && conditionStatus != 200) {
            refuse(exchange, conditionStatus, "Refused");
          } else {
            objects.put(key, body);
            send(exchange, 200, "");
          }
        }
        case "DELETE" -> {
          objects.remove(key);
          send(exchange, 204, "");
        }
        default -> serveObject(exchange, objects.get(key));
      }
    }
  }

  private static void serveObject(HttpExchange exchange, byte[] bytes) throws IOException {
    String range = exchange.getRequestHeaders().getFirst("Range");
    if (bytes == null) {
      refuse(exchange, 404, "NoSuchKey");
    } else if (range == null) {
      send(
          exchange, 200, exchange.getRequestMethod().equals("GET") ? new String(bytes, UTF_8) : "");
    } else {
      String[] ends = range.split("[=-]", -1);
      int end = Math.min(bytes.length, Integer.parseInt(ends[2]) + 1);
      exchange.getResponseHeaders().add("Content-Range", range);
      send(
          exchange,
          206,
          new String(Arrays.copyOfRange(bytes, Integer.parseInt(ends[1]), end), UTF_8));
    }
  }

  private void serveBucket(HttpExchange exchange) throws IOException {
    Map<String, String> query = new HashMap<>();
    for (String pair : exchange.getRequestURI().getRawQuery().split("&", -1)) {
      String[] sides = (pair + "=").split("=", -1);
      query.put(sides[0], URLDecoder.decode(sides[1], UTF_8));
    }
    if (query.containsKey("list-type")) {
      send(exchange, 200, listing.apply(page(query)));
    } else if (query.containsKey("delete")) {
      refuse(exchange, 501, "NotImplemented");
    } else if (hidesSettings) {
      refuse(exchange, 403, "AccessDenied");
    } else if (query.containsKey("versioning")) {
      String status = isVersioned ? "<Status>Enabled</Status>" : "";
      send(exchange, 200, "<VersioningConfiguration>" + status + "</VersioningConfiguration>");
    } else if (lifecycleRules.isEmpty()) {
      refuse(exchange, 404, "NoSuchLifecycleConfiguration");
    } else {
      send(
          exchange, 200, "<LifecycleConfiguration>" + lifecycleRules + "</LifecycleConfiguration>");
    }
  }

  private String page(Map<String, String> query) {
    String prefix = Objects.requireNonNull(query.get("prefix"));
    String afterKey = ignoresStartAfter ? "" : query.getOrDefault("start-after", "");
    List<String> names =
        objects.tailMap(afterKey, false).keySet().stream()
            .filter(key -> key.startsWith(prefix))
            .map(key -> prefix + key.substring(prefix.length()).replaceFirst("/.*", "/"))
            .filter(name -> name.compareTo(query.getOrDefault("continuation-token", "")) > 0)
            .distinct()
            .toList();
    var page = new StringBuilder("<ListBucketResult><Name>bucket</Name>");
    page.append("<IsTruncated>" + (names.size() > PAGE_NAMES) + "</IsTruncated>");
    if (names.size() > PAGE_NAMES) {
      page.append("<NextContinuationToken>" + names.get(1) + "</NextContinuationToken>");
    }
    for (String name : names.subList(0, Math.min(PAGE_NAMES, names.size()))) {
      page.append(
          name.endsWith("/")
              ? "<CommonPrefixes><Prefix>" + name + "</Prefix></CommonPrefixes>"
              : "<Contents><Key>" + name + "</Key><Size>1</Size></Contents>");
    }
    return page + "</ListBucketResult>";
  }

  private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
    send(exchange, status, "<Error><Code>" + code + "</Code></Error>");
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    byte[] body = text.getBytes(UTF_8);
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }
}
