package barnabas.console;

import barnabas.console.api.Api;
import barnabas.console.api.ServiceClient;
import barnabas.console.http.ApiHandler;
import barnabas.console.http.Routes;
import barnabas.console.user.ApiError;
import barnabas.console.user.Clients;
import barnabas.console.user.Logins;
import barnabas.schemas.server.ConsoleProvider;
import barnabas.http.HttpRules;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/// The web console of one broker: it refuses requests of other web pages, and serves the API and
/// the front end's files. Thread-safe.
public final class WebConsole implements ConsoleProvider.Console {
  /// The editor creates its style sheets at run time.
  private static final String CONTENT_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:;"
          + " font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'";

  private final HttpRules rules;
  private final Logins logins;
  private final Clients clients;
  private final ServiceClient services;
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
    rules = context.rules();
    logins = new Logins(context.authenticator());
    clients = new Clients(context.settings().node());
    services = new ServiceClient(context.tls());
    Routes routes = Api.routes(context, logins, services);
    api = new ApiHandler(routes, logins, clients, context.settings().readOnly());
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    response
        .getHeaders()
        .put("Content-Security-Policy", CONTENT_POLICY)
        .put("Cross-Origin-Resource-Policy", "same-origin")
        .put("Referrer-Policy", "same-origin")
        .put("X-Content-Type-Options", "nosniff");
    String path = request.getHttpURI().getPath();
    HttpRules.Headers headers = request.getHeaders()::get;
    if (!logins.isRequired() && !rules.admitsHost(headers)) {
      String message = "Unknown Host; ask by address, as localhost or by an advertised name.";
      ApiHandler.refuse(request, response, callback, ApiError.forbidden(message));
    } else if (!path.startsWith(ApiHandler.ROOT + "/")) {
      assets.send(path.substring(ConsoleProvider.PATH.length() + 1), request, response, callback);
    } else if (isFromOtherPage(headers)) {
      ApiHandler.refuse(
          request, response, callback, ApiError.forbidden("Other web pages can't use this API."));
    } else {
      api.handle(request, response, callback);
    }
    return true;
  }

  @Override
  public boolean hasFailed() {
    return clients.haveFailed();
  }

  @Override
  public void close() {
    services.close();
    clients.close();
  }

  /// A page on another port of this host counts too. Browsers send `Sec-Fetch-Site` only over TLS
  /// and to loopback, and `Origin` with each request that is not a plain GET.
  private static boolean isFromOtherPage(HttpRules.Headers headers) {
    String site = headers.first("Sec-Fetch-Site");
    if (site != null) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    List<String> pages =
        Stream.of(headers.first("Origin"), headers.first("Referer"))
            .filter(Objects::nonNull)
            .toList();
    // Another page can suppress both. Scripts lack the one header or the other.
    boolean browser =
        headers.first("Accept-Language") != null
            && String.valueOf(headers.first("User-Agent")).startsWith("Mozilla/");
    return pages.isEmpty()
        ? browser
        : pages.stream()
            .map(url -> url.replaceFirst("^https?://([^/]*).*", "$1"))
            .anyMatch(host -> !host.equalsIgnoreCase(headers.first("Host")));
  }
}
