package barnabas.console.http;

import barnabas.console.http.Route.Action;
import barnabas.console.http.Route.Kind;
import barnabas.console.http.Route.None;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The table of routes. Immutable once it is built. A route is given as `METHOD path`.
public final class Routes {
  private final List<Route<?, ?>> all = new ArrayList<>();

  /// A route without input.
  public interface Query<O> {
    O run(Call call) throws IOException, InterruptedException;
  }

  /// A route without output.
  public interface Command<I> {
    void run(Call call, I input) throws IOException, InterruptedException;
  }

  public <O> void reads(String route, String summary, Class<O> output, Query<O> query) {
    reads(route, summary, None.class, output, (call, _) -> query.run(call));
  }

  public <I, O> void reads(
      String route, String summary, Class<I> input, Class<O> output, Action<I, O> action) {
    add(route, Kind.READS, summary, input, output, action);
  }

  public <I> void changes(String route, String summary, Class<I> input, Command<I> command) {
    changes(
        route,
        summary,
        input,
        None.class,
        (call, in) -> {
          command.run(call, in);
          return new None();
        });
  }

  public <I, O> void changes(
      String route, String summary, Class<I> input, Class<O> output, Action<I, O> action) {
    add(route, Kind.CHANGES, summary, input, output, action);
  }

  public <I, O> void open(
      String route, String summary, Class<I> input, Class<O> output, Action<I, O> action) {
    add(route, Kind.OPEN, summary, input, output, action);
  }

  public List<Route<?, ?>> all() {
    return List.copyOf(all);
  }

  private <I, O> void add(
      String route,
      Kind kind,
      String summary,
      Class<I> input,
      Class<O> output,
      Action<I, O> action) {
    String[] parts = route.split(" ", 2);
    all.add(new Route<>(parts[0], parts[1], kind, summary, input, output, action));
  }
}
