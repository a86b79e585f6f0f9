package barnabas.schemas.server;

import java.io.IOException;
import java.util.ServiceLoader;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/// Sends the console its requests, and loads it at the first of them. All other requests go to the
/// registry. Thread-safe.
final class LazyConsole extends Handler.Wrapper {
  private final ConsoleProvider.Context context;
  private ConsoleProvider.@Nullable Console console;

  LazyConsole(ConsoleProvider.Context context) {
    super(context.registry());
    this.context = context;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    String path = request.getHttpURI().getPath();
    boolean wantsPage = String.valueOf(request.getHeaders().get("Accept")).startsWith("text/html");
    if (path.equals(ConsoleProvider.PATH) || (path.equals("/") && wantsPage)) {
      response.setStatus(HttpStatus.FOUND_302);
      response.getHeaders().put(HttpHeader.LOCATION, "console/");
      callback.succeeded();
      return true;
    }
    return path.startsWith(ConsoleProvider.PATH + "/")
        ? load().handle(request, response, callback)
        : super.handle(request, response, callback);
  }

  @Override
  protected synchronized void doStop() throws Exception {
    if (console != null) {
      console.close();
    }
    super.doStop();
  }

  private synchronized ConsoleProvider.Console load() throws IOException {
    if (console != null && console.hasFailed()) {
      console.close();
      console = null;
    }
    if (console == null) {
      console =
          ServiceLoader.load(ConsoleProvider.class, LazyConsole.class.getClassLoader())
              .findFirst()
              .orElseThrow()
              .open(context);
    }
    return console;
  }
}
