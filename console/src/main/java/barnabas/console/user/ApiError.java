package barnabas.console.user;

import barnabas.admin.text.ToolFailure;
import barnabas.http.HttpError;
import barnabas.process.text.LauncherName;
import barnabas.wire.ErrorCode;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The console's usual errors.
public final class ApiError extends HttpError {
  private static final long serialVersionUID = 1;

  public ApiError(int status, String message) {
    super(status, message);
  }

  public static ApiError invalid(String message) {
    return new ApiError(400, message);
  }

  public static ApiError forbidden(String message) {
    return new ApiError(403, message);
  }

  public static ApiError missing(String message) {
    return new ApiError(404, message);
  }

  /// Refuses a request that would lose or repeat records, unless it has `force`.
  public static ApiError needsForce(List<String> reasons) {
    return new ApiError(428, "Refused without 'force': " + String.join("; ", reasons) + ".");
  }

  /// @param reasons against a request; they are not looked up if it has `force`
  public static void requireForce(@Nullable Boolean force, Supplier<List<String>> reasons) {
    List<String> found = Boolean.TRUE.equals(force) ? List.of() : reasons.get();
    if (!found.isEmpty()) {
      throw needsForce(found);
    }
  }

  public static ApiError unavailable(String message) {
    return new ApiError(503, message);
  }

  /// The error of the code that the console shares with the command line.
  public static ApiError of(ToolFailure failure) {
    ErrorCode code = failure.code();
    int status =
        switch (code) {
          case TOPIC_AUTHORIZATION_FAILED,
              GROUP_AUTHORIZATION_FAILED,
              TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
              CLUSTER_AUTHORIZATION_FAILED ->
              403;
          case UNKNOWN_TOPIC_OR_PARTITION, GROUP_ID_NOT_FOUND, TRANSACTIONAL_ID_NOT_FOUND -> 404;
          case TOPIC_ALREADY_EXISTS, NON_EMPTY_GROUP, SECURITY_DISABLED -> 409;
          default -> code != ErrorCode.NONE && code.retriable() ? 503 : 400;
        };
    return new ApiError(status, LauncherName.in(String.valueOf(failure.getMessage())));
  }
}
