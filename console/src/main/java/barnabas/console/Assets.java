package barnabas.console;

import barnabas.console.http.ApiHandler;
import barnabas.console.user.ApiError;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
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

  void send(String path, Request request, Response response, Callback callback) throws IOException {
    String name = path.isEmpty() ? "index.html" : path;
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
    byte[] bytes = type != null && NAME.matcher(name).matches() ? read(name) : null;
    if (bytes == null) {
      ApiHandler.refuse(request, response, callback, ApiError.missing("There is no such file."));
      return;
    }
    var checksum = new CRC32C();
    checksum.update(bytes);
    String tag = "\"" + Long.toHexString(checksum.getValue()) + "\"";
    response
        .getHeaders()
        .put(HttpHeader.CONTENT_TYPE, type)
        .put(HttpHeader.CACHE_CONTROL, "no-cache")
        .put(HttpHeader.ETAG, tag);
    if (tag.equals(request.getHeaders().get(HttpHeader.IF_NONE_MATCH))) {
      response.setStatus(HttpStatus.NOT_MODIFIED_304);
      callback.succeeded();
    } else {
      response.write(true, ByteBuffer.wrap(bytes), callback);
    }
  }

  private static byte @Nullable [] read(String name) throws IOException {
    try (InputStream in = Assets.class.getResourceAsStream("web/" + name)) {
      return in == null ? null : in.readAllBytes();
    }
  }
}
