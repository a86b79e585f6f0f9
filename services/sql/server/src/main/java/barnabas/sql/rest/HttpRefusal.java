package barnabas.sql.rest;

import static barnabas.sql.rest.JsonTrees.object;

import barnabas.http.HttpError;
import barnabas.sql.type.SqlRefusal;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An error response in ksqlDB's format. The first three digits of its code are the HTTP status.
final class HttpRefusal extends HttpError {
  static final int BAD_STATEMENT = 40_001;
  static final int QUERY_ENDPOINT = 40_002;

  private final Map<String, @Nullable Object> body;

  HttpRefusal(int status, String message) {
    this("generic_error", status * 100, message);
  }

  private HttpRefusal(String type, int code, String message) {
    super(code / 100, message);
    this.body = object("@type", type, "error_code", code, "message", message);
  }

  static HttpRefusal of(HttpError error) {
    return error instanceof HttpRefusal own
        ? own
        : new HttpRefusal(error.status(), String.valueOf(error.getMessage()));
  }

  static HttpRefusal of(SqlRefusal refusal) {
    return new HttpRefusal("generic_error", code(refusal), refusal.getMessage());
  }

  /// @param entities the answers to the statements before it
  static HttpRefusal of(SqlRefusal refusal, String statement, List<?> entities) {
    return of(code(refusal), refusal.getMessage(), statement, entities);
  }

  static HttpRefusal of(int code, String message, String statement, List<?> entities) {
    var refusal = new HttpRefusal("statement_error", code, message);
    refusal.body.put("statementText", statement);
    refusal.body.put("entities", entities);
    return refusal;
  }

  Map<String, @Nullable Object> body() {
    return body;
  }

  private static int code(SqlRefusal refusal) {
    return switch (refusal.kind()) {
      case SYNTAX, UNKNOWN, UNSUPPORTED, INVALID -> BAD_STATEMENT;
      case FORBIDDEN -> 40_300;
      case LIMIT -> 42_900;
      case UNAVAILABLE -> 50_300;
    };
  }
}
