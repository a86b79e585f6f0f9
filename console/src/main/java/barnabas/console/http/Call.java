package barnabas.console.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import barnabas.admin.connection.BlockingAdmin;
import barnabas.admin.text.Times;
import barnabas.console.user.ApiError;
import barnabas.console.user.User;
import barnabas.http.Exchange;
import barnabas.http.Permit;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A request that has matched a route. Owned by its thread.
public final class Call {
  private final Exchange request;
  private final Map<String, String> variables;
  private final Supplier<User> authentication;
  private @Nullable User user;
  private @Nullable Permit memory;

  Call(Exchange request, Map<String, String> variables, Supplier<User> authentication) {
    this.request = request;
    this.variables = variables;
    this.authentication = authentication;
  }

  public Exchange request() {
    return request;
  }

  /// A variable of the route's path, decoded.
  public String path(String variable) {
    return requireNonNull(variables.get(variable), variable);
  }

  /// @throws ApiError unless the sender is authenticated
  public User user() {
    if (user == null) {
      user = authentication.get();
    }
    return user;
  }

  /// Keeps a permit until the response is sent, or until [#releaseMemory].
  public void holdMemory(Permit permit) {
    releaseMemory();
    memory = permit;
  }

  public void releaseMemory() {
    if (memory != null) {
      memory.close();
      memory = null;
    }
  }

  public BlockingAdmin admin() {
    return user().admin();
  }

  /// Parses a time to search for. One without a zone is in that of the header `Time-Zone`, or UTC.
  public long timeMs(String field, String text) {
    return Times.toSearchFor(field + ": ", text, System.currentTimeMillis(), zone());
  }

  /// That of the header `Time-Zone`, or UTC.
  public ZoneId zone() {
    String zone = requireNonNullElse(request.header("Time-Zone"), "Z");
    try {
      return ZoneId.of(zone);
    } catch (DateTimeException _) {
      throw ApiError.invalid(
          "The time zone '"
              + zone
              + "' is unknown. Give the time with its offset, such as +09:00.");
    }
  }

  /// Destructive requests repeat the name of what they destroy.
  ///
  /// @return the name
  public String confirmed(String variable, @Nullable String confirmation) {
    String name = path(variable);
    if (!name.equals(confirmation)) {
      throw ApiError.invalid("This can't be undone. To confirm it, give the name as 'confirm'.");
    }
    return name;
  }
}
