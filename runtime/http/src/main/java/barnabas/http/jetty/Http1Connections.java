package barnabas.http.jetty;

import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.internal.HttpConnection;

/// Limits the number of a request's headers and trailers. Jetty limits only their length, and a
/// field of 5 bytes takes 120 bytes of heap. Thread-safe.
final class Http1Connections extends HttpConnectionFactory {
  private static final int FIELDS_MAX = 200;

  Http1Connections(HttpConfiguration http) {
    super(http);
  }

  @Override
  public Connection newConnection(Connector connector, EndPoint endPoint) {
    var connection = new Limited(getHttpConfiguration(), connector, endPoint);
    connection.setTransferEncodingChunkMaxLength(getTransferEncodingChunkMaxLength());
    return configure(connection, connector, endPoint);
  }

  private static final class Limited extends HttpConnection {
    private int fields;

    Limited(HttpConfiguration http, Connector connector, EndPoint endPoint) {
      super(http, connector, endPoint);
    }

    @Override
    protected RequestHandler newRequestHandler() {
      return new RequestHandler() {
        @Override
        public void startRequest(String method, String uri, HttpVersion version) {
          fields = 0;
          super.startRequest(method, uri, version);
        }

        @Override
        public void parsedHeader(HttpField field) {
          countField();
          super.parsedHeader(field);
        }

        @Override
        public void parsedTrailer(HttpField field) {
          countField();
          super.parsedTrailer(field);
        }
      };
    }

    private void countField() {
      if (++fields > FIELDS_MAX) {
        throw new HttpException.RuntimeException(431, "Too many headers");
      }
    }
  }
}
