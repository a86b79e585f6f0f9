package barnabas.broker.session;

import barnabas.wire.ErrorCode;
import java.util.function.Consumer;

/// Passes the requests of a client connection to their handlers. Called on the connection's loop.
public interface RequestDispatcher {

  /// Answers the request, now or later, exactly once.
  void handle(RequestContext request);

  /// Responds with an error in the API's error field, without executing the request.
  void refuse(RequestContext request, ErrorCode error, String message);

  /// Fails a request after an internal error, and closes its connection.
  void failed(RequestContext request, RuntimeException bug);

  /// A dispatcher that gives requests to `interceptor`, and leaves errors to this one.
  default RequestDispatcher interceptedBy(Consumer<RequestContext> interceptor) {
    return new RequestDispatcher() {
      @Override
      public void handle(RequestContext request) {
        interceptor.accept(request);
      }

      @Override
      public void refuse(RequestContext request, ErrorCode error, String message) {
        RequestDispatcher.this.refuse(request, error, message);
      }

      @Override
      public void failed(RequestContext request, RuntimeException bug) {
        RequestDispatcher.this.failed(request, bug);
      }
    };
  }
}
