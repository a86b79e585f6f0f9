package barnabas.schemas.server;

import barnabas.schemas.rest.RestHandler;
import barnabas.security.tls.TlsContext;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;
import org.jspecify.annotations.Nullable;

/// The registry's Jetty server, on a socket that is already bound. Any thread may close it.
record RestServer(Server server) implements AutoCloseable {
  private static final int CONNECTIONS_MAX = 1_000;

  /// They only watch sockets.
  private static final int PLATFORM_THREADS_MAX = 4;

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

  static RestServer start(
      ServerSocketChannel socket,
      @Nullable TlsContext tls,
      RestHandler handler,
      @Nullable LazyConsole console)
      throws IOException {
    var threads = new QueuedThreadPool(PLATFORM_THREADS_MAX, 2);
    threads.setName("schema-registry");
    threads.setDaemon(true);
    threads.setVirtualThreadsExecutor(Executors.newVirtualThreadPerTaskExecutor());
    var server =
        new Server(threads, new ScheduledExecutorScheduler("schema-registry-timer", true), null);
    var connector = new ServerConnector(server, 0, 1, protocols(tls));
    connector.setIdleTimeout(IDLE_TIMEOUT.toMillis());
    connector.open(socket);
    server.addConnector(connector);
    server.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, server));
    server.setHandler(console == null ? handler : console);
    server.setErrorHandler(handler::handleError);
    LifeCycle.start(server);
    return new RestServer(server);
  }

  @Override
  public void close() {
    LifeCycle.stop(server);
  }

  private static ConnectionFactory[] protocols(@Nullable TlsContext tls) {
    var settings = new HttpConfiguration();
    settings.setSendServerVersion(false);
    // A subject may have any character, and no path leads to a file.
    settings.setUriCompliance(UriCompliance.UNSAFE);
    var http = new HttpConnectionFactory(settings);
    if (tls == null) {
      return new ConnectionFactory[] {http};
    }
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
    var secure = new SslConnectionFactory(engines, http.getProtocol());
    // It would compare Host with certificates, which Jetty does not have.
    secure.setEnsureSecureRequestCustomizer(false);
    return new ConnectionFactory[] {secure, http};
  }
}
