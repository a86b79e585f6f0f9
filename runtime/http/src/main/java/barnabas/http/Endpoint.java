package barnabas.http;

import java.io.IOException;
import org.slf4j.LoggerFactory;

/// An HTTP API. Each request has a virtual thread, which it may block.
public interface Endpoint<E extends Exchange> {
  /// @throws HttpError to refuse the request
  void serve(E exchange) throws IOException, InterruptedException;

  /// Encodes an error in this API's format, and sets its headers. It must not block.
  byte[] errorBody(E exchange, HttpError error);

  /// Serves a request, and answers its refusal or a bug.
  ///
  /// @throws IOException if the server has to abort the response, so that it won't look complete
  default void handle(E exchange) throws IOException, InterruptedException {
    HttpError error;
    try {
      serve(exchange);
      return;
    } catch (HttpError refusal) {
      error = refusal;
    } catch (RuntimeException bug) {
      LoggerFactory.getLogger(getClass()).error("a request to {} failed", exchange.path(), bug);
      error = new HttpError(500, "Internal error, see the broker's log.");
    }
    if (exchange.isBegun()) {
      throw new IOException(error);
    } else if (error instanceof HttpError.WrongMethod wrong) {
      exchange.setHeader("Allow", wrong.allow());
    }
    exchange.send(error.status(), errorBody(exchange, error));
  }
}
