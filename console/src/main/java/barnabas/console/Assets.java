package barnabas.console;

import barnabas.console.user.ApiError;
import barnabas.http.Exchange;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Serves the front end's files from the jar. A view is selected by the URL's fragment.
/// Thread-safe.
final class Assets {
  private static final Pattern NAME = Pattern.compile("[\\w-]+\\.\\w+");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html; charset=utf-8",
          "js", "text/javascript; charset=utf-8",
          "css", "text/css; charset=utf-8",
          "svg", "image/svg+xml",
          "woff2", "font/woff2");

  void send(String path, Exchange exchange) throws IOException {
    String name = path.isEmpty() ? "index.html" : path;
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    byte[] bytes = NAME.matcher(name).matches() ? read(name) : null;
    if (type == null || bytes == null) {
      throw ApiError.missing("There is no such file.");
    }
    var checksum = new CRC32C();
    checksum.update(bytes);
    String tag = "\"" + Long.toHexString(checksum.getValue()) + "\"";
    exchange.setHeader("Content-Type", type);
    exchange.setHeader("Cache-Control", "no-cache");
    exchange.setHeader("ETag", tag);
    if (tag.equals(exchange.header("If-None-Match"))) {
      exchange.send(304, new byte[0]);
    } else {
      exchange.send(200, bytes);
    }
  }

  private static byte @Nullable [] read(String name) throws IOException {
    try (InputStream in = Assets.class.getResourceAsStream("web/" + name)) {
      return in == null ? null : in.readAllBytes();
    }
  }
}
