package barnabas.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import barnabas.world.Invariant;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the first route with a request's method and path. HEAD is routed as GET. Immutable once it
/// is built.
public final class Router<T> {
  private static final String REMAINDER = "{*}";

  private final String notFound;
  private final List<Route<T>> routes = new ArrayList<>();

  /// A request's route.
  ///
  /// @param variables by their names, in the order of the path
  public record Match<T>(T target, SequencedMap<String, String> variables) {}

  private record Route<T>(String method, List<String> path, T target) {}

  /// @param notFound the message for status 404
  public Router(String notFound) {
    this.notFound = notFound;
  }

  /// @param route such as `GET topics/{topic}`. A final `{*}` takes all remaining segments.
  public void add(String route, T target) {
    String[] parts = route.split(" ", 2);
    List<String> path = segments(parts[1]);
    Invariant.check(
        routes.stream().noneMatch(each -> each.method.equals(parts[0]) && each.path.equals(path)),
        "a route is added once",
        route);
    routes.add(new Route<>(parts[0], path, target));
  }

  /// @throws HttpError 404 or 405
  public Match<T> match(String method, List<String> segments) {
    var allowed = new TreeSet<String>();
    for (Route<T> route : routes) {
      SequencedMap<String, String> variables = variables(route.path, segments);
      if (variables != null && route.method.equals(method.equals("HEAD") ? "GET" : method)) {
        return new Match<>(route.target, variables);
      } else if (variables != null) {
        allowed.add(route.method);
      }
    }
    throw allowed.isEmpty() ? new HttpError(404, notFound) : new HttpError.WrongMethod(allowed);
  }

  /// A name may contain an escaped slash, so the path is split before it is decoded.
  ///
  /// @throws HttpError 400
  public static List<String> segments(String path) {
    try {
      return Stream.of(path.split("/"))
          .filter(segment -> !segment.isEmpty())
          .map(segment -> URLDecoder.decode(segment.replace("+", "%2B"), UTF_8))
          .toList();
    } catch (IllegalArgumentException _) {
      throw new HttpError(400, "The path has a malformed escape sequence.");
    }
  }

  /// Null if the path is another.
  private static @Nullable SequencedMap<String, String> variables(
      List<String> path, List<String> segments) {
    if (segments.size() < path.size()
        || (segments.size() > path.size() && !path.contains(REMAINDER))) {
      return null;
    }
    var variables = new LinkedHashMap<String, String>();
    for (int i = 0; i < path.size(); i++) {
      String part = path.get(i);
      if (part.startsWith("{")) {
        List<String> value = segments.subList(i, part.equals(REMAINDER) ? segments.size() : i + 1);
        variables.put(part.substring(1, part.length() - 1), String.join("/", value));
      } else if (!part.equals(segments.get(i))) {
        return null;
      }
    }
    return variables;
  }
}
