package barnabas.sql.rest;

import barnabas.http.jetty.JettyExchange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/// An exchange with ksqlDB's formats and streamed results. One thread may read while another
/// writes.
final class SqlExchange {
  /// Of a request, and of a line of `/inserts-stream`.
  static final int BODY_BYTES_MAX = 1 << 20;

  /// Clients of HTTP/2 connect once, and some never again.
  private static final Duration HTTP2_IDLE_MAX = Duration.ofDays(1);

  private static final int PROBE_BYTES = 256;
  private static final String WARNING = "Barnabas-Warning";

  private final JettyExchange http;
  private final Request request;
  private final Response response;
  private volatile boolean failed;
  private volatile @Nullable HttpFields trailers;

  SqlExchange(JettyExchange http) {
    this.http = http;
    this.request = http.request();
    this.response = http.response();
  }

  /// By which the client addresses this server.
  String hostAndPort() {
    return Request.getServerName(request) + ":" + Request.getServerPort(request);
  }

  ResponseFormat accepted(ResponseFormat otherwise) {
    return ResponseFormat.of(request.getHeaders().getQualityCSV(HttpHeader.ACCEPT), otherwise);
  }

  boolean isHttp2() {
    return http.isHttp2();
  }

  /// Whether the client asked for reports of skipped records.
  boolean wantsProblems() {
    return "true".equalsIgnoreCase(http.header("Barnabas-Problems"));
  }

  /// Whether it is `barnabas sql`, which wants tombstones, PRINT in columns, and its session back.
  boolean isShell() {
    return "true".equalsIgnoreCase(http.header("Barnabas-Shell"));
  }

  /// Marks the request as admitted: its connection is kept, and the response may take any time.
  void admitted() {
    request.addIdleTimeoutListener(_ -> false);
    request.addFailureListener(_ -> failed = true);
    if (isHttp2()) {
      endPoint().setIdleTimeout(HTTP2_IDLE_MAX.toMillis());
    }
  }

  InputStream input() {
    return Content.Source.asInputStream(request);
  }

  byte[] body() throws IOException {
    return http.body(BODY_BYTES_MAX).readAllBytes();
  }

  /// Answers in one write.
  void answer(Object tree) throws IOException {
    write(encode(tree), true);
  }

  /// Also sets the content type.
  byte[] encode(Object tree) {
    contentType(
        (accepted(ResponseFormat.JSON) == ResponseFormat.V1
                ? ResponseFormat.V1
                : ResponseFormat.JSON)
            .contentType());
    return JsonTrees.bytes(tree);
  }

  void status(int status) {
    response.setStatus(status);
  }

  void contentType(String type) {
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, type);
  }

  /// Reports a warning in a header, or in a trailer if the answer has begun.
  ///
  /// @param text in ASCII
  void warn(String text) {
    if (isBegun()) {
      trailers = HttpFields.build().put(WARNING, text);
    } else {
      response.getHeaders().put(WARNING, text);
    }
  }

  boolean isBegun() {
    return response.isCommitted();
  }

  void write(byte[] bytes, boolean last) throws IOException {
    if (!last && !isBegun()) {
      response.setTrailersSupplier(() -> trailers);
    }
    if (!last && !isBegun() && !isHttp2()) {
      // No request may follow, since isGone would swallow it. Chunks still tell an end from a
      // break.
      response.getHeaders().put(HttpHeader.CONNECTION, "close");
      if (request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1) {
        response.getHeaders().put(HttpHeader.TRANSFER_ENCODING, "chunked");
      }
    }
    Content.Sink.write(response, last, ByteBuffer.wrap(bytes));
  }

  /// Whether the client has disconnected. Call only after the body was read and the response begun:
  /// with HTTP/1.1 nothing else reads the socket then.
  boolean isGone() throws IOException {
    return failed || (!isHttp2() && endPoint().fill(BufferUtil.allocate(PROBE_BYTES)) < 0);
  }

  private EndPoint endPoint() {
    return http.connection().getEndPoint();
  }
}
