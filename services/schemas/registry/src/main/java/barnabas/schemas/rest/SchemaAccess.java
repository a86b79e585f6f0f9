package barnabas.schemas.rest;

import barnabas.host.http.HttpUser;
import barnabas.schemas.format.ParsedSchema;
import barnabas.schemas.format.SchemaId;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The registry for callers in the broker's process, with the permissions and limits of its REST
/// API. A refusal is a [barnabas.http.HttpError]. Thread-safe.
public interface SchemaAccess {
  /// Calls a route.
  ///
  /// @param body null for none
  JsonNode call(
      HttpUser user,
      String method,
      List<String> path,
      Map<String, String> query,
      @Nullable ObjectNode body)
      throws InterruptedException;

  /// The schema with an id, as `GET /schemas/ids/ID?subject=SUBJECT` finds it.
  ///
  /// @param latest whether to ask the leader if this node does not know the id
  ParsedSchema schema(HttpUser user, SchemaId id, String subject, boolean latest);
}
