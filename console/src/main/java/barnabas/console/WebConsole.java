package barnabas.console;

import barnabas.console.api.Api;
import barnabas.console.api.ServiceClient;
import barnabas.console.http.ApiHandler;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.console.user.Clients;
import barnabas.console.user.Logins;
import barnabas.host.http.HttpUser;
import barnabas.host.node.ConsoleProvider;
import barnabas.host.node.ConsoleSettings;
import barnabas.http.Admission;
import barnabas.http.HttpError;
import barnabas.http.HttpRules;
import barnabas.http.jetty.JettyExchange;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The web console of one broker: it refuses requests of other web pages, and serves the API and
/// the front end's files. Thread-safe.
public final class WebConsole implements ConsoleProvider.Console {
  /// The editor creates its style sheets at run time.
  private static final String CONTENT_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:;"
          + " font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  private final Admission<HttpUser> admission;
  private final ConsoleSettings settings;
  private final HttpRules hosts;
  private final Clients clients;
  private final ApiHandler api;
  private final Assets assets = new Assets();

  /// The entry point for `ServiceLoader`.
  public static final class Provider implements ConsoleProvider {
    @Override
    public Console open(Context context) throws IOException {
      return new WebConsole(context);
    }
  }

  private WebConsole(ConsoleProvider.Context context) throws IOException {
    admission = context.admission();
    settings = context.settings();
    hosts = new HttpRules(context.listener().hostNames(), true);
    var logins = new Logins(admission);
    clients = new Clients(context.settings().node());
    var services = new ServiceClient(context.listener().tls());
    Routes routes = Api.routes(context, logins, services);
    api = new ApiHandler(routes, logins, clients, context.settings().readOnly());
  }

  @Override
  public void serve(JettyExchange exchange) throws IOException, InterruptedException {
    exchange.setHeader("Content-Security-Policy", CONTENT_POLICY);
    exchange.setHeader("Cross-Origin-Resource-Policy", "same-origin");
    exchange.setHeader("Referrer-Policy", "same-origin");
    exchange.setHeader("X-Content-Type-Options", "nosniff");
    admission.refuseUnknownHost(exchange);
    String root = Objects.requireNonNull(settings.rootOf(exchange.path()));
    String path = exchange.path().substring(root.length());
    if (!path.startsWith(ApiHandler.PATH + "/")) {
      assets.send(path.substring(1), exchange);
    } else if (isFromOtherPage(exchange)) {
      throw ApiError.forbidden(
          "Other web pages can't use this API. Behind a proxy, add its name to http.allowed.hosts.");
    } else {
      api.serve(path.substring(ApiHandler.PATH.length()), exchange);
    }
  }

  @Override
  public byte[] errorBody(JettyExchange exchange, HttpError error) {
    return ApiHandler.errorBody(exchange, error);
  }

  @Override
  public boolean hasFailed() {
    return clients.haveFailed();
  }

  @Override
  public void close() {
    clients.close();
  }

  /// A page on another port of this host counts too. Browsers send `Sec-Fetch-Site` only over TLS
  /// and to loopback, and `Origin` with each request that is not a plain GET.
  private boolean isFromOtherPage(HttpRules.Headers headers) {
    String site = headers.header("Sec-Fetch-Site");
    if (site != null) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    List<String> pages =
        Stream.of(headers.header("Origin"), headers.header("Referer"))
            .filter(Objects::nonNull)
            .toList();
    // Another page can suppress both. Scripts lack the one header or the other.
    boolean browser =
        headers.header("Accept-Language") != null
            && String.valueOf(headers.header("User-Agent")).startsWith("Mozilla/");
    return pages.isEmpty()
        ? browser
        : pages.stream()
            .map(url -> url.replaceFirst("^https?://([^/]*).*", "$1"))
            .anyMatch(
                host ->
                    !host.equalsIgnoreCase(headers.header("Host")) && !isProxied(headers, host));
  }

  /// A proxy may rewrite `Host`. A browser lets only a page of the same origin add our header, but
  /// without logins, that origin could be another site's name for the proxy's address.
  private boolean isProxied(HttpRules.Headers headers, String pageHost) {
    return headers.header("Barnabas-Console") != null
        && (admission.users().needsLogin() || hosts.admitsHost(pageHost, true));
  }
}
