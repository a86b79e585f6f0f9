package barnabas.http.jetty;

import barnabas.http.Endpoint;
import barnabas.http.HttpError;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.MetaData;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.http2.server.HTTP2CServerConnectionFactory;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.server.handler.ErrorHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;

/// A Jetty server for one port. Any thread may close it.
public record JettyServer(Server server, int port) implements AutoCloseable {
  public static final int CONNECTIONS_MAX = 1_000;

  /// Enough for a token with the most groups that are allowed.
  private static final int HEADER_BYTES_MAX = 16 << 10;

  /// A server's settings.
  ///
  /// @param name of its threads
  /// @param threadsMax the platform threads, which only watch sockets
  /// @param idleMax between requests, and before the first
  /// @param stalledMax for a client that neither sends its body nor reads its response
  public record Settings(
      String name, int threadsMax, Duration idleMax, Duration stalledMax, boolean http2) {}

  /// @param socket already bound; it is closed with the server
  public static JettyServer start(
      ServerSocketChannel socket,
      Settings settings,
      @Nullable TlsContext tls,
      Endpoint<JettyExchange> endpoint)
      throws IOException {
    var threads = new QueuedThreadPool(settings.threadsMax, 2);
    threads.setName(settings.name);
    threads.setDaemon(true);
    threads.setVirtualThreadsExecutor(Executors.newVirtualThreadPerTaskExecutor());
    var server =
        new Server(threads, new ScheduledExecutorScheduler(settings.name + "-timer", true), null);
    var connector = new Listener(server, protocols(settings, tls));
    connector.setIdleTimeout(settings.idleMax.toMillis());
    connector.open(socket);
    server.addConnector(connector);
    server.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, server));
    var handler = new EndpointHandler(endpoint);
    server.setHandler(handler);
    server.setErrorHandler(handler::handleError);
    LifeCycle.start(server);
    return new JettyServer(server, connector.getLocalPort());
  }

  /// Ends all connections.
  @Override
  public void close() {
    LifeCycle.stop(server);
  }

  private static ConnectionFactory[] protocols(Settings settings, @Nullable TlsContext tls) {
    var http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(HEADER_BYTES_MAX);
    // The cache would take 100 KB for each connection that is reused.
    http.setHeaderCacheSize(0);
    http.setIdleTimeout(settings.stalledMax.toMillis());
    // A name in a path may have any character, and no path leads to a file.
    http.setUriCompliance(UriCompliance.UNSAFE);
    List<ConnectionFactory> protocols = new ArrayList<>(List.of(new Http1Connections(http)));
    if (settings.http2) {
      Http2.addTo(protocols, http, tls != null);
    }
    if (tls != null) {
      http.addCustomizer((request, _) -> trusted(request, tls));
      protocols.addFirst(secure(tls, protocols.getFirst().getProtocol()));
    }
    return protocols.toArray(ConnectionFactory[]::new);
  }

  /// Checks the client's certificate before the request, and before each later part of its
  /// response.
  private static Request trusted(Request request, TlsContext tls) {
    EndPoint socket = request.getConnectionMetaData().getConnection().getEndPoint();
    if (distrust(socket, tls) instanceof SSLException e) {
      throw new HttpException.RuntimeException(HttpStatus.FORBIDDEN_403, e.getMessage());
    }
    request.addHttpStreamWrapper(
        stream ->
            new HttpStream.Wrapper(stream) {
              @Override
              public void send(
                  MetaData.Request head,
                  MetaData.Response response,
                  boolean last,
                  ByteBuffer content,
                  Callback callback) {
                if (response == null && distrust(socket, tls) instanceof SSLException e) {
                  callback.failed(e);
                } else {
                  super.send(head, response, last, content, callback);
                }
              }
            });
    return request;
  }

  /// Closes the socket and returns the reason, if its client is not trusted.
  private static @Nullable SSLException distrust(EndPoint socket, TlsContext tls) {
    try {
      if (socket.getSslSessionData() instanceof EndPoint.SslSessionData data) {
        tls.requireTrust(data.sslSession());
      }
      return null;
    } catch (SSLException e) {
      socket.close(e);
      return e;
    }
  }

  private static ConnectionFactory secure(TlsContext tls, String nextProtocol) {
    var engines =
        new SslContextFactory.Server() {
          @Override
          public void customize(SSLEngine engine) {
            engine.setSSLParameters(tls.serverParameters());
          }

          // It would warn of ciphers that the broker's settings have chosen.
          @Override
          protected void checkConfiguration() {}
        };
    engines.setSslContext(tls.sslContext());
    var secure = new SslConnectionFactory(engines, nextProtocol);
    // It would compare Host with certificates, which Jetty does not have.
    secure.setEnsureSecureRequestCustomizer(false);
    return secure;
  }

  /// A class of its own, since its libraries are optional.
  private static final class Http2 {
    private static final int STREAMS_MAX = 128;

    static void addTo(List<ConnectionFactory> protocols, HttpConfiguration http, boolean tls) {
      var two =
          tls ? new HTTP2ServerConnectionFactory(http) : new HTTP2CServerConnectionFactory(http);
      two.setMaxConcurrentStreams(STREAMS_MAX);
      two.setStreamIdleTimeout(http.getIdleTimeout());
      protocols.add(two);
      if (tls) {
        var choice = new ALPNServerConnectionFactory("h2", "http/1.1");
        choice.setDefaultProtocol(protocols.getFirst().getProtocol());
        protocols.addFirst(choice);
      }
    }
  }

  private static final class EndpointHandler extends Handler.Abstract {
    private final Endpoint<JettyExchange> endpoint;

    EndpointHandler(Endpoint<JettyExchange> endpoint) {
      this.endpoint = endpoint;
    }

    @Override
    public boolean handle(Request request, Response response, Callback done) {
      try {
        endpoint.handle(new JettyExchange(request, response));
        done.succeeded();
      } catch (IOException | InterruptedException e) {
        done.failed(e);
      }
      return true;
    }

    /// Answers a request that Jetty itself has refused, on a thread that must not block.
    boolean handleError(Request request, Response response, Callback done) {
      int status = response.getStatus();
      Object reason = status < 500 ? request.getAttribute(ErrorHandler.ERROR_MESSAGE) : null;
      var error =
          new HttpError(status, reason == null ? HttpStatus.getMessage(status) : reason.toString());
      byte[] body = endpoint.errorBody(new JettyExchange(request, response), error);
      response.write(true, ByteBuffer.wrap(body), done);
      return true;
    }
  }

  /// Enables TCP keepalive, without which the idle queries of vanished clients would never end.
  private static final class Listener extends ServerConnector {
    Listener(Server server, ConnectionFactory[] protocols) {
      super(server, 0, 1, protocols);
    }

    @Override
    protected void configure(Socket socket) {
      super.configure(socket);
      try {
        socket.setKeepAlive(true);
      } catch (SocketException _) {
        // It has ended already, as the first read will find.
      }
    }
  }
}
